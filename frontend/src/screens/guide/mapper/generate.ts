// Turns a mapping into a package and channel settings, and recognizes a package that it generated.
import { readJSON } from '../../../api/json'
import { type Files, mappingFile, settingsFile, textOf } from '../../../shared/packages/files'
import convert from './convert.ts.tmpl?raw'
import { block, indent, literal, property, valueLiteral } from './literal'
import { mappingCode, sourcesOf } from './mappingCode'
import { isBatched, isTable, type Lookup, type Mapping, namesOf, type Reading, recordsOf } from './model'
import preview from './preview.ts.tmpl?raw'
import { reportsRejected, serviceCode } from './serviceCode'

/** A record and its results, as JSON text, from the preview. */
export interface Example {
  record: string
  rows: string
  codes: (Lookup & { code: string; result: string })[]
}

/** Channel settings by their path, such as csv/decimal. Undefined selects the default. */
export type Settings = Record<string, string | number | boolean | undefined>

/** The settings that decide how a sample is split into records and fields. */
export function readerSettings({ format, delimiter, charset, skip, sheet }: Reading, isFile: boolean): Settings {
  return {
    'body': format,
    'csv/delimiter': (format === 'csv' && delimiter) || undefined,
    'csv/charset': (format === 'csv' && charset) || undefined,
    'csv/skip': (isTable(format) && skip) || undefined,
    'csv/reject_error_cells': format === 'xlsx' || undefined,
    'xml/strip': format === 'xml' || undefined,
    ...(isFile && { 'file/sheet': (format === 'xlsx' && sheet) || undefined }),
  }
}

/** The channel's `track`. A key is named after its field, and its path is relative to the service's input. */
function trackSettings(mapping: Mapping): Settings {
  const settings: Settings = {}
  for (const path of mapping.track ?? []) {
    const base = namesOf(path).at(-1)?.normalize('NFKD').replace(/\p{M}/gu, '').replace(/[^\w.-]+/g, '_').slice(0, 60).replace(/^_+|_+$/g, '') || 'key'
    let name = base
    for (let i = 2; `track/${name}` in settings; i++) name = `${base}_${i}`
    settings[`track/${name}`] = namesOf(path.slice(recordsOf(mapping).length)).map((step) => step.replace(/[.\\]/g, '\\$&')).join('.')
  }
  return settings
}

export function channelSettings(mapping: Mapping): Settings {
  const { reading, target, inbox } = mapping
  const notation = (value: string) => (isTable(reading.format) && value) || undefined
  const batched = isBatched(mapping)
  return {
    ...readerSettings(reading, inbox !== ''),
    ...trackSettings(mapping),
    'csv/decimal': notation(reading.decimal),
    'csv/date_format': notation(reading.dateFormat),
    'csv/zone': notation(reading.zone),
    ...(inbox !== '' && {
      // A request cannot be rolled back, so each record gets its own checkpoint.
      'file/batch': batched ? (target.kind === 'http' || target.kind === 'soap' ? 1 : 1000) : undefined,
      'file/record': (batched && namesOf(recordsOf(mapping)).join('/')) || undefined,
      'file/bad_records': reportsRejected(mapping) ? 'reject' : undefined,
    }),
  }
}

const shared = (mapping: Mapping): Files => ({ 'src/mapping.ts': { text: mappingCode(mapping) }, 'src/convert.ts': { text: convert } })

/** The package's own mapping code, with a service that returns the results instead of delivering them. */
export function previewFiles(mapping: Mapping): Files {
  const paths = [...sourcesOf(mapping), [...mapping.each, '']].map((path) => path.slice(recordsOf(mapping).length))
  const settings = [`name = ${literal(mapping.service)}`, `isList = ${recordsOf(mapping).length > 0}`, `paths = ${valueLiteral(paths)}`]
  return { ...shared(mapping), 'src/preview.ts': { text: preview }, 'src/settings.ts': { text: settings.map((one) => `export const ${one};\n`).join('') } }
}

/** A literal, unless it would lose digits of a number. */
function jsonLiteral(text: string): string {
  const value: unknown = JSON.parse(text)
  return JSON.stringify(readJSON(text)) === JSON.stringify(value) ? valueLiteral(value) : `json.parse<any>(${literal(text)})`
}

function dictionariesOf(codes: Example['codes']): string[] {
  const line = (cells: string[]) => cells.map((cell) => (/^[\w.-]*$/.test(cell) ? cell : `"${cell.replaceAll('"', '""')}"`)).join(',')
  return [...new Set(codes.map((one) => one.dictionary))].map((name) => {
    const own = codes.filter((one) => one.dictionary === name)
    const systems = [...new Set(own.flatMap((one) => [one.from, one.to]))]
    const lines = own.map((one) => line(systems.map((system) => (system === one.from ? one.code : system === one.to ? one.result : ''))))
    return `${property(name)}: ${literal([line(systems), ...new Set(lines)].join('\n'))}`
  })
}

const fakes = { sql: '() => {}', http: '() => ({ status: 200 })', soap: '{ call: () => ({ status: 200, body: null, headers: {} }) }', file: '{ write: () => ({}) as never }' }

function testCode(mapping: Mapping, example: Example): string {
  const { kind } = mapping.target
  const [record, rows] = [jsonLiteral(example.record), jsonLiteral(example.rows)]
  const dictionaries = example.codes.length > 0 ? [`dictionaries: ${block('{', dictionariesOf(example.codes), '}')}`] : []
  return [
    ...([record, rows].some((code) => code.startsWith('json.')) ? ['import { json } from "@signalbox/sdk";'] : []),
    'import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";', 'import { main } from "./main";', 'import { map } from "./mapping";', '',
    `const record = ${record};`, '', `const expected = ${rows};`, '',
    `const context = () => fakeCtx(${block('{', [`conn: { ${kind}: { ${property(mapping.connection)}: ${fakes[kind]} } }`, ...dictionaries], '}')});`, '',
    'test("maps the sample record", () => {', indent('expect(map(context(), record)).toEqual(expected);'), '});', '',
    'test("delivers its results", () => {',
    indent(`expect(call(main, ${recordsOf(mapping).length > 0 ? '[record]' : 'record'}, context())).toEqual({ written: expected.length });`), '});', '',
  ].join('\n')
}

const generated = ['src/main.ts', 'src/mapping.ts', 'src/convert.ts', 'src/main.test.ts']

/** FNV-1a over the mapping and its code. It detects edits, and ignores line endings, which Git may change. */
function checksum(mapping: Mapping, files: Files): string {
  const text = JSON.stringify([mapping, ...generated.map((path) => textOf(files[path]).replaceAll('\r\n', '\n'))])
  return new TextEncoder().encode(text).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193) >>> 0, 0x811c9dc5).toString(16)
}

/** The package. Files of an earlier version that the mapper does not generate are retained. */
export function packageFiles(mapping: Mapping, example: Example, earlier: Files = {}): Files {
  const files: Files = {
    [settingsFile]: { text: `name: ${literal(mapping.name)}\n` }, ...earlier,
    'src/main.ts': { text: serviceCode(mapping) }, ...shared(mapping), 'src/main.test.ts': { text: testCode(mapping, example) },
  }
  const stored = JSON.stringify({ version: 1, checksum: checksum(mapping, files), mapping }, null, 2).replaceAll('\uFDD0', '\\ufdd0') // see writeJSON
  return { ...files, [mappingFile]: { text: `${stored}\n` } }
}

/** The mapping of a package; undefined if it has none, or if the generated code or the mapping was edited. */
export function mappingOf(files: Files): Mapping | undefined {
  try {
    const stored = JSON.parse(textOf(files[mappingFile])) as { version: number; checksum: string; mapping: Mapping }
    return stored.version === 1 && stored.checksum === checksum(stored.mapping, files) ? stored.mapping : undefined
  } catch {
    return undefined
  }
}
