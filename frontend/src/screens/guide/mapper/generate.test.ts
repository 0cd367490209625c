import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseSync } from 'vite'
import { expect, it } from 'vitest'
import { mappingFile, textOf } from '../../../shared/packages/files'
import { initialChoices } from '../plan'
import { mappingOfDraft, newDraft, readingOf, updatedChannel, withChannel, withSettings } from './draft'
import { channelSettings, mappingOf, packageFiles, previewFiles } from './generate'
import { emptyRule, type Field, type Format, formats, type Mapping, type Path, type Target } from './model'
import { notationOf, structureOf } from './sample'
import { columnOf, createStatement, drivers, type SQLColumn, type SQLTarget, statementOf } from './sql'

const testdata = (path: string) => resolve('../node/tests/mapper/testdata', path)
const noExample = { record: '{}', rows: '[]', codes: [] }

function priceMapping(driver: string): Mapping {
  const { columns, keys } = JSON.parse(readFileSync(testdata(`${driver}/columns.json`), 'utf8')) as { columns: SQLColumn[]; keys: string[][] }
  const { fields: sources } = structureOf([{ sku: 'A1', price: '1.249,50', valid_from: '01.03.2027', stock: '', active: 'yes', country: 'D', note: '' }], 'csv')
  const draft = {
    ...newDraft({ ...initialChoices('prices', 'UTC'), source: 'file', inbox: 'inbox', connection: 'shop' }), report: true,
    target: { kind: 'sql', driver, schema: driver === 'postgres' ? 'public' : '', table: 'Price "list" `:a', key: [] } satisfies Target,
    edits: { '["stock"]': { value: '0' }, '["country"]': { lookup: { dictionary: 'countries', from: 'erp', to: 'iso' } }, [JSON.stringify([columns.at(-1)?.name])]: { from: [[0, 'note']] as Path[] } },
  }
  return mappingOfDraft(draft, { reading: readingOf(draft, notationOf(sources)), sources, columns: columns.map(columnOf), keys })
}

// Go tests run these files against real databases. After a change of the generator, update them with vitest -u.
it.each(drivers)('generates the code that node/tests/mapper runs on %s', async (driver) => {
  const mapping = priceMapping(driver)
  const files = packageFiles(mapping, noExample)
  await expect(textOf(files['src/main.ts'])).toMatchFileSnapshot(testdata(`${driver}/main.ts`))
  await expect(textOf(files['src/mapping.ts'])).toMatchFileSnapshot(testdata('mapping.ts'))
  const channel = withSettings({ transport: 'file', connection: 'inbox', service: mapping.service, file: { settle: '0s', every: '50ms' } }, channelSettings(mapping))
  await expect(`${JSON.stringify(channel, null, 2)}\n`).toMatchFileSnapshot(testdata('channel.json'))
  expect(previewFiles(mapping)).toMatchObject({ 'src/mapping.ts': files['src/mapping.ts'], 'src/convert.ts': files['src/convert.ts'] })
})

it('names business keys after their fields, with paths in the input of the service', () => {
  const tracked = (change: Partial<Mapping>) => withSettings({}, channelSettings({ ...priceMapping('sqlite'), ...change }))
  expect(tracked({ track: [[0, 'Größe / Nr.'], [0, '№'], [0, 'No'], [0, '注文']] }).track).toEqual({ 'Gro_e_Nr.': 'Größe / Nr\\.', No: '№', No_2: 'No', key: '注文' })
  const xml = { reading: { ...priceMapping('sqlite').reading, format: 'xml' }, each: ['orders', 'order', 0], fields: [] } satisfies Partial<Mapping>
  expect(tracked({ ...xml, track: [['orders', 'order', 0, '@id']] })).toMatchObject({ track: { id: '@id' }, file: { record: 'orders/order' } })
  const outside = tracked({ ...xml, track: [['orders', 'sender']] })
  expect([outside.track, outside.file]).toEqual([{ sender: 'orders.sender' }, undefined])
})

it('reopens a package until a generated file is edited, and retains other files', () => {
  const mapping = priceMapping('sqlite')
  const files = packageFiles(mapping, noExample, { 'README.md': { text: 'Notes' } })
  const changed = (path: string, from: string, to: string) => mappingOf({ ...files, [path]: { text: textOf(files[path]).replaceAll(from, to) } })
  expect(files['README.md']).toEqual({ text: 'Notes' })
  expect(changed('src/main.ts', '\n', '\r\n')).toEqual(mapping)
  for (const path of ['src/main.ts', 'src/mapping.ts', 'src/convert.ts', 'src/main.test.ts']) expect(changed(path, 'record', 'row'), path).toBeUndefined()
  expect([changed(mappingFile, 'shop', 'erp'), changed(mappingFile, '{', '')]).toEqual([undefined, undefined])
})

it('retains the settings that an operator has changed on the channel', () => {
  const spec = { csv: { decimal: ',', charset: 'ibm850', delimiter: 'auto' }, file: { batch: 50, bad_records: 'reject' } }
  const before = withChannel(priceMapping('sqlite'), spec)
  const after = { ...before, report: false, reading: { ...before.reading, skip: 2 } }
  expect(before.reading).toMatchObject({ decimal: 'comma', charset: 'ibm850', delimiter: '' })
  expect(updatedChannel(spec, before, after)).toEqual({ csv: { ...spec.csv, skip: 2 }, file: { batch: 50 } })
})

const pieces = ['"', "'", '`', '\\', '${x}', '*/', '/*', '//', '\n', '\r', '\u2028', '\u202e', '\0', '\ud800', '\uFDD0', ');', '--', ':a', '?', '$1', '$&', '</script>', '😀', 'ż ']

/** Returns distinct strings without a CSV delimiter. None of them is an identifier. */
function hostileTexts(seed: number): () => string {
  let state = seed
  let count = 0
  const next = (n: number) => (state = (Math.imul(state, 1103515245) + 12345) >>> 0, (state >>> 16) % n)
  return () => `n${Array.from({ length: 1 + next(5) }, () => pieces[next(pieces.length)]).join('')}${count++}`
}

function mappingWith(text: () => string, format: Format, kind: Target['kind'], driver: string) {
  const each: Path = format === 'csv' || format === 'xlsx' ? [0] : [text(), 0, text(), 0]
  const field = (change: Partial<Field>): Field => ({ ...emptyRule, target: [text()], type: 'text', quoted: true, required: true, from: [[...each, text()]], ...change })
  const lookup = { dictionary: text(), from: text(), to: text() }
  const fields = [
    field({ value: text(), maxLength: 5 }), field({ from: [], value: text() }), field({ from: [[...each, text()], [...each, text()]], separator: text(), prefix: text() }),
    field({ lookup }), field({ type: 'date', read: text(), write: text() }), field({ type: 'decimal', scale: 2 }), field({ type: 'dateTime', read: text() }),
  ]
  const target = {
    sql: { kind: 'sql', driver, schema: text(), table: text(), key: [String(fields[0]?.target[0])] },
    http: { kind: 'http', method: text(), path: text(), example: '', operation: { id: text(), mediaType: text(), columns: [] } },
    soap: { kind: 'soap', operation: text(), example: '' }, file: { kind: 'file', example: 'a,b' },
  }[kind] as Target
  const reading = { format, delimiter: '', charset: '', skip: 0, sheet: '', decimal: text(), dateFormat: text(), zone: text() }
  const mapping: Mapping = { name: text(), service: text(), inbox: format === 'csv' ? text() : '', reading, each, report: true, connection: text(), target, fields }
  const value = JSON.stringify([{ [text()]: text().replace('\uFDD0', '') }])
  return { mapping, files: { ...previewFiles(mapping), ...packageFiles(mapping, { record: value, rows: value, codes: [{ ...lookup, code: text(), result: text() }] }) } }
}

/** The syntax tree without its string literals and property names, which are added to `texts`. */
function shapeOf(code: string, texts: unknown[]): string {
  const { program, errors } = parseSync('code.ts', code)
  expect(errors).toEqual([])
  return JSON.stringify(program, (key, node: { type?: string; value?: unknown } | null) => {
    if (key === 'start' || key === 'end' || (key === 'key' && node?.type === 'Identifier')) return undefined
    return node?.type === 'Literal' && typeof node.value === 'string' ? (texts.push(node.value), 'text') : node
  })
}

const seeds = Array.from({ length: 48 }, (_, i) => i + 1)

it.each(seeds)('names and values stay text in the generated code (seed %i)', (seed) => {
  const options = [formats[seed % 4] ?? 'csv', (['sql', 'http', 'soap', 'file'] as const)[(seed >> 2) % 4] ?? 'sql', drivers[seed % 3] ?? ''] as const
  let count = 0
  const [hostile, plain] = [mappingWith(hostileTexts(seed), ...options), mappingWith(() => `name ${count++}`, ...options)]
  const texts: unknown[] = []
  for (const path of ['src/main.ts', 'src/mapping.ts', 'src/main.test.ts', 'src/settings.ts']) {
    expect(shapeOf(textOf(hostile.files[path]), texts), path).toBe(shapeOf(textOf(plain.files[path]), []))
    expect(textOf(hostile.files[path])).not.toMatch(/[^\n\P{C}]/u)
  }
  const wanted = hostile.mapping.fields.flatMap((field) => [field.value, field.prefix, field.write, ...field.from.flat()]).filter((one) => typeof one === 'string' && /^n[^\ud800]*$/u.test(one))
  expect(texts).toEqual(expect.arrayContaining(wanted))
  expect(mappingOf(hostile.files)).toEqual(hostile.mapping)
})

it.each(seeds)('names stay quoted identifiers in SQL (seed %i)', (seed) => {
  const driver = drivers[seed % 3] ?? ''
  const { mapping: { target, fields } } = mappingWith(hostileTexts(seed), 'csv', 'sql', driver)
  const { schema, table } = target as SQLTarget
  const columns = fields.map((field) => String(field.target[0]))
  const check = (sql: string, mark: string, names: string[], shape: RegExp) => {
    const found = new Set<string>()
    const rest = sql.replace(new RegExp(`${mark}((?:[^${mark}]|${mark}${mark})*)${mark}`, 'g'), (_, name: string) => (found.add(name.replaceAll(mark + mark, mark)), 'N'))
    expect([...found]).toEqual(names)
    expect(rest).toMatch(shape)
  }
  const upsert = /^INSERT INTO N\.N \(N(, N){6}\) VALUES \(:\w+(, :\w+){6}\) (ON CONFLICT \(N\) DO UPDATE SET( N = excluded\.N,?){6}|ON DUPLICATE KEY UPDATE( N = VALUES\(N\),?){6})$/
  check(statementOf(target as SQLTarget, fields).join(' '), driver === 'mysql' ? '`' : '"', [schema, table, ...columns], upsert)
  check(createStatement(target as SQLTarget, fields), '"', [table, ...columns], /^CREATE TABLE IF NOT EXISTS N \((N [A-Z]+ NOT NULL, ){7}UNIQUE \(N\)\)$/)
})
