// An example value for a JSON Schema.
import { getAt, isObject, parsePointer } from '../../api/pointer'
import { sampleOf } from './pattern'

type Schema = Record<string, unknown>

/** How many values one example may have, so that a recursive or huge schema stays cheap. */
const maxValues = 500
const maxDepth = 8

const formats: Readonly<Record<string, string>> = {
  'date': '2026-01-31', 'date-time': '2026-01-31T12:00:00Z', 'time': '12:00:00Z', 'email': 'user@example.com', 'hostname': 'example.com',
  'ipv4': '192.0.2.1', 'ipv6': '2001:db8::1', 'uri': 'https://example.com', 'uuid': '00000000-0000-4000-8000-000000000000', 'decimal': '1', 'int64': '1',
}

/** Stands for a blob, which a request sends as a file. */
export const file = 'FILE'

const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
const numeric = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined)

/** An object gets its required properties, or all of them if none is required. */
export function exampleOf(root: unknown): unknown {
  let budget = maxValues
  const of = (schema: unknown, depth: number): unknown => {
    if (!isObject(schema) || depth > maxDepth || --budget < 0) return undefined
    const given = [...list(schema.examples), schema.const, schema.default ?? undefined, ...list(schema.enum)].find((one) => one !== undefined)
    if (given !== undefined) return given
    if (typeof schema.$ref === 'string') return of(getAt(root, parsePointer(schema.$ref.replace(/^[^#]*#?/, ''))), depth + 1)
    const choice = [...list(schema.anyOf), ...list(schema.oneOf), ...list(schema.allOf)].find((one) => isObject(one) && one.type !== 'null')
    if (choice && schema.type === undefined) return of(choice, depth + 1)
    return typed(schema, (inner) => of(inner, depth + 1))
  }
  return of(root, 0)
}

function typed(schema: Schema, of: (inner: unknown) => unknown): unknown {
  switch ([schema.type].flat().find((one) => one !== 'null')) {
    case 'string': return stringOf(schema)
    case 'integer': case 'number': return numberOf(schema)
    case 'boolean': return true
    case 'array': return Array.from({ length: Math.min(Math.max(numeric(schema.minItems) ?? 1, 1), 10) }, () => of(schema.items)).filter((one) => one !== undefined)
    default: return schema.type === 'object' || isObject(schema.properties) ? objectOf(schema, of) : 'text'
  }
}

function objectOf(schema: Schema, of: (inner: unknown) => unknown): unknown {
  const properties = isObject(schema.properties) ? schema.properties : {}
  if (Object.hasOwn(properties, '$blob')) return file
  const required = list(schema.required).map(String)
  return Object.fromEntries((required.length > 0 ? required : Object.keys(properties)).map((name) => [name, of(properties[name] ?? {})]).filter(([, value]) => value !== undefined))
}

function stringOf(schema: Schema): string {
  const format = String(schema.format)
  if (Object.hasOwn(formats, format)) return formats[format] ?? ''
  const mentioned = /such as ([\w.:@-]{1,40})$/.exec(String(schema.description))?.[1]
  if (mentioned !== undefined) return mentioned
  if (typeof schema.pattern === 'string') return sampleOf(schema.pattern)
  return 'text'.padEnd(Math.min(numeric(schema.minLength) ?? 0, 200), 'x').slice(0, numeric(schema.maxLength))
}

function numberOf(schema: Schema): number {
  const step = schema.type === 'integer' ? 1 : 0.5
  const low = numeric(schema.minimum) ?? (numeric(schema.exclusiveMinimum) ?? -Infinity) + step
  const high = numeric(schema.maximum) ?? (numeric(schema.exclusiveMaximum) ?? Infinity) - step
  const multiple = numeric(schema.multipleOf)
  const value = Math.min(Math.max(1, low), high)
  return multiple ? Math.ceil(value / multiple) * multiple : value
}
