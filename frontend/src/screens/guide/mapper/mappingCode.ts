// Generates src/mapping.ts: the schema of a record, and the function that converts one.
import { block, indent, literal, member, property } from './literal'
import {
  type Field, groupOf, isDate, isMapped, isNumber, isTable, keyOf, labelOf, listsOf, type Mapping, namesOf, type Path, recordsOf, sourceOfList, startsWith, targetLabel, type ValueType,
} from './model'
import { columnName, parametersOf } from './sql'
import { isCSVTarget } from './targets'

const schemaTypes = { text: 'string', integer: 'int64', decimal: 'decimal', date: 'date', dateTime: 'dateTime', boolean: 'boolean' }

/** The variables in scope, each with the source path that it holds. */
type Scope = readonly { path: Path; variable: string }[]

interface Context {
  mapping: Mapping
  /** The functions of convert.ts that the code calls. */
  helpers: Set<string>
}

function call({ helpers }: Context, helper: string, ...args: string[]): string {
  helpers.add(helper)
  return `${helper}(${args.join(', ')})`
}

const isCopy = (field: Field) => field.from.length === 1 && field.prefix === '' && !field.lookup
const usesOf = ({ fields }: Mapping, path: Path) => fields.filter((field) => field.from.some((one) => keyOf(one) === keyOf(path)))

/** The type to which the channel converts a column of a table. Its errors have line numbers, so it is preferred to a conversion in code. */
function channelType(mapping: Mapping, path: Path): ValueType {
  const uses = usesOf(mapping, path)
  const type = uses[0]?.type ?? 'text'
  const convertible = isTable(mapping.reading.format) && path.at(-1) !== '__proto__' // a schema cannot declare that name
  return convertible && uses.every((field) => isCopy(field) && field.read === '' && field.type === type) ? type : 'text'
}

const isRequired = (mapping: Mapping, path: Path) => usesOf(mapping, path).some((field) => isCopy(field) && field.required && field.value === '')

export const sourcesOf = ({ fields }: Mapping): Path[] => [...new Map(fields.flatMap((field) => field.from).map((path) => [keyOf(path), path])).values()]

function schemaOf(mapping: Mapping): string {
  if (!isTable(mapping.reading.format)) return 't.any()'
  const columns = sourcesOf(mapping).map((path) => {
    const type = channelType(mapping, path)
    const schema = `t.${schemaTypes[type]}(${type === 'text' && isRequired(mapping, path) ? '{ minLength: 1 }' : ''})`
    return `${property(String(path.at(-1)))}: ${type === 'text' || isRequired(mapping, path) ? schema : `t.nullable(${schema})`}`
  })
  return `t.object(${block('{', columns, '}')}, { additional: true })`
}

function read(c: Context, scope: Scope, path: Path): string {
  const from = scope.findLast((one) => startsWith(path, one.path)) ?? { path: [], variable: 'record' }
  const names = namesOf(path.slice(from.path.length))
  if (isTable(c.mapping.reading.format)) return from.variable + names.map(member).join('')
  return names.length === 0 ? from.variable : call(c, 'at', from.variable, ...names.map(literal))
}

/** The value of a field's sources, converted to its type. */
function converted(c: Context, scope: Scope, field: Field, label: string): string {
  const { reading } = c.mapping
  const sources = field.from.map((path) => read(c, scope, path))
  let code = sources.join(', ')
  if (sources.length > 1 || field.prefix !== '') code = call(c, 'concat', `[${code}]`, literal(field.separator), ...(field.prefix === '' ? [] : [literal(field.prefix)]))
  if (field.lookup) code = call(c, 'lookup', 'ctx', code, ...[field.lookup.dictionary, field.lookup.from, field.lookup.to].map(literal))
  if (field.type === 'text') return isCopy(field) ? call(c, 'text', code) : code
  if (field.type === 'dateTime') return call(c, 'parseTime', code, label, literal(field.read || 'auto'), literal(reading.zone || 'UTC'))
  const [option, general] = field.type === 'date' ? ['dateFormat', reading.dateFormat] : ['decimal', reading.decimal]
  const notation = field.type === 'boolean' ? '' : field.read || (field.lookup ? '' : general)
  return call(c, 'parse', code, literal(schemaTypes[field.type]), label, ...(notation === '' ? [] : [`{ ${option}: ${literal(notation)} }`]))
}

/** Applies the formats and limits of the target. */
function formatted(c: Context, field: Field, value: string, label: string): string {
  const { target } = c.mapping
  let code = value
  if (field.type === 'decimal' && field.places !== undefined) code = call(c, 'round', code, String(field.places))
  if (field.type === 'decimal' && field.scale !== undefined) code = call(c, 'maxPlaces', code, String(field.scale), label)
  if (field.quoted && field.write !== '' && field.type === 'decimal') code = call(c, 'withComma', code)
  if (field.quoted && field.write !== '' && isDate(field.type)) code = call(c, 'formatDate', code, literal(field.write))
  if (field.maxLength !== undefined && field.type !== 'boolean') code = call(c, 'maxLength', code, String(field.maxLength), label)
  return isNumber(field.type) && !field.quoted && target.kind !== 'sql' && target.kind !== 'soap' ? call(c, 'jsonNumber', code) : code
}

function valueOf(c: Context, scope: Scope, field: Field): string {
  const { mapping } = c
  const label = literal(targetLabel(mapping.target, field.target))
  const constant = field.type === 'boolean' ? String(field.value === 'true') : literal(field.value)
  const [first] = field.from
  if (!first) return formatted(c, field, constant, label)
  const byChannel = channelType(mapping, first) !== 'text'
  const source = byChannel ? read(c, scope, first) : converted(c, scope, field, label)
  const code = formatted(c, field, field.value === '' ? source : `${source} ?? ${constant}`, label)
  if (field.value !== '' || (byChannel && isRequired(mapping, first))) return code
  if (field.required) return call(c, 'required', code, label)
  // A row has every column, while a JSON document omits empty values.
  const isRow = mapping.target.kind === 'sql' || isCSVTarget(mapping.target)
  const isNull = byChannel && code === source
  return isRow === isNull ? code : `${code} ?? ${isRow ? 'null' : 'undefined'}`
}

/** An array with one element for each element of a source list, or with a single one if that list is already in scope. */
function repeat(c: Context, scope: Scope, source: Path, mayBeEmpty: boolean, element: (inner: Scope) => string): string {
  const [list, deeper] = listsOf(source).filter((one) => !scope.some((bound) => keyOf(bound.path) === keyOf(one)))
  if (!list) return `[${element(scope)}]`
  const variable = scope.length === 1 ? 'item' : `item${scope.length}`
  const inner = [...scope, { path: list, variable }]
  const value = read(c, scope, list.slice(0, -1))
  const elements = mayBeEmpty ? call(c, 'list', value) : call(c, 'nonEmpty', value, literal(labelOf(list)))
  return deeper ? `${elements}.flatMap((${variable}) =>\n${indent(repeat(c, inner, source, mayBeEmpty, element))})` : `${elements}.map((${variable}) => (${element(inner)}))`
}

/** The child elements that a WSDL requires even if none of their fields is mapped. */
function requiredObjects({ target, fields }: Mapping, path: Path): string[] {
  if (target.kind !== 'soap' || target.example.trim() !== '') return []
  const inside = fields.filter((field) => startsWith(field.target, path) && typeof field.target[path.length + 1] === 'string' && !field.groups?.includes(path.length + 1))
  return inside.map((field) => String(field.target[path.length]))
}

/** The part of the result below a path of the target. */
function structure(c: Context, scope: Scope, fields: readonly Field[], path: Path): string {
  const below = fields.filter((field) => startsWith(field.target, path))
  const leaf = below.find((field) => field.target.length === path.length)
  if (leaf) return valueOf(c, scope, leaf)
  const steps = [...new Set(below.map((field) => field.target[path.length]))]
  if (steps.includes(0)) {
    const list = repeat(c, scope, sourceOfList(fields, [...path, 0]), true, (inner) => structure(c, inner, fields, [...path, 0]))
    return c.mapping.target.kind === 'soap' ? `${list}.filter((value) => value !== undefined)` : list
  }
  const names = new Set([...steps.map(String), ...requiredObjects(c.mapping, path)])
  const object = block('{', [...names].map((name) => `${property(name)}: ${structure(c, scope, fields, [...path, name])}`), '}')
  if (!below.some((field) => field.groups?.includes(path.length))) return object
  const needs = below.filter((field) => field.requiredInGroup && groupOf(field).length === path.length).map((field) => `[${namesOfStart(field.target.slice(path.length)).map(literal).join(', ')}]`)
  return call(c, 'optional', object, literal(labelOf(path)), ...new Set(needs))
}

/** The names of a path up to its first list. */
const namesOfStart = (path: Path) => namesOf(listsOf(path)[0] ?? path)

function resultOf(c: Context, scope: Scope): string {
  const fields = c.mapping.fields.filter(isMapped)
  if (c.mapping.target.kind !== 'sql') return structure(c, scope, fields, [])
  const parameters = parametersOf(fields)
  return block('{', fields.map((field) => `${parameters.get(columnName(field))}: ${valueOf(c, scope, field)}`), '}')
}

export function mappingCode(mapping: Mapping): string {
  const c: Context = { mapping, helpers: new Set() }
  const records = recordsOf(mapping)
  const names = [...new Set(sourcesOf(mapping).map((path) => path[records.length]))]
  const checks = !isTable(mapping.reading.format) && names.length > 0 && names.every((name) => typeof name === 'string')
  const check = checks ? [`${call(c, 'expectAny', 'record', ...names.map(literal))};`] : []
  const result = repeat(c, [{ path: records, variable: 'record' }], mapping.each, false, (scope) => resultOf(c, scope))
  return [
    'import { type Ctx, type Static, t } from "@signalbox/sdk";',
    ...(c.helpers.size > 0 ? [`import { ${[...c.helpers].sort().join(', ')} } from "./convert";`] : []), '',
    isTable(mapping.reading.format) ? '/** One row. The channel requires these columns, and converts their values. */' : '/** One record. Its values are checked as they are mapped. */',
    `export const Input = ${schemaOf(mapping)};`, '',
    '/** Converts one record to what the target receives. */',
    `export function map(${c.helpers.has('lookup') ? 'ctx' : '_ctx'}: Pick<Ctx, "dictionary">, record: Static<typeof Input>) {`,
    indent([...check, `return ${result};`].join('\n')), '}', '',
  ].join('\n')
}
