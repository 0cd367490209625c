// From a JSON Schema to the model of a form. It understands what the server writes for its
// kinds (x-order, x-ref, x-when, x-secret, x-type, x-multiline, x-required, x-advanced,
// x-show, x-one-of, x-variable, x-rank, x-beside, x-ref-types) and plain schemas such as the inputs of services.
import { isObject } from '../../api/pointer'
import { isBinding } from '../values/binding'
import { withLabels } from './labels'
import { withRanks } from './order'

export type Schema = Record<string, unknown>

export type FieldType =
  | 'string' | 'integer' | 'number' | 'boolean' | 'duration' | 'size' | 'secret' | 'list' | 'map' | 'object' | 'any'

export interface Field {
  name: string
  title: string
  help?: string
  /** The language of the help; English if absent. */
  helpLanguage?: string
  type: FieldType
  default?: unknown
  /** Another default for some values of a sibling. */
  defaultIf?: { field: string; in: string[]; default: unknown }
  example?: string
  options?: string[]
  /** The labels of the options, by value. */
  labels?: ReadonlyMap<string, string>
  /** Help that depends on the kind's type, which is the value of a top-level field. */
  typeHelp?: { field: string; default: unknown; variants: Record<string, string> }
  ref?: string
  /** The types of definition that suit a reference, by the kind's own type; * stands for the others. */
  refTypes?: Record<string, string[]>
  /** The top-level field whose value is the kind's own type. */
  typeField?: { name: string; default: unknown }
  /** Lower ranks come first. */
  rank?: number
  /** The sibling whose row the field shares. */
  beside?: string
  required: boolean
  /** Required unless another setting makes it unused. The form marks it, and only the server checks it. */
  requiredIfUsed?: boolean
  multiline: boolean
  when?: { field: string; in: string[]; or?: string }
  advanced?: boolean
  /** The form presents the value elsewhere, so it does not open the field's fold. */
  summarized?: boolean
  /** Unlike `when`, this only hides an empty field; a value is neither dropped nor invalid. */
  show?: { field: string; in: string[]; not: boolean }
  /** Title of the choice among the fields that share it. */
  oneOf?: string
  min?: number
  max?: number
  pattern?: RegExp
  /** names of a map, in lower case, whose values are credentials */
  secretNames?: RegExp
  /** A secret that cannot be a reference or be recovered, so it is entered twice. */
  passphrase?: boolean
  /** Accepts a binding to a variable; for a map, its values do. */
  variable?: boolean
  /** The value of a variable, whose type the user chooses. */
  variableValue?: boolean
  item?: Field
  fields?: Field[]
}

/** The fields of an object's schema, in the order in which they are shown. */
export function fieldsOf(schema: Schema): Field[] {
  const props = isObject(schema.properties) ? schema.properties : {}
  const order = Array.isArray(schema['x-order']) ? schema['x-order'].map(String) : []
  const required = Array.isArray(schema.required) ? schema.required : []
  const names = [...order, ...Object.keys(props).filter((name) => !order.includes(name))]
  return names.flatMap((name) => {
    const one = props[name]
    return isObject(one) ? [fieldOf(name, one, required.includes(name))] : []
  })
}

/** The fields of a kind of definition, labelled in the current language. */
export function fieldsOfKind(kind: { name: string; schema: unknown }): Field[] {
  const fields = withLabels(withRanks(fieldsOf(kind.schema as Schema)), kind.name)
  return fields.map((field) => ({ ...field, ...specialFields.get(`${kind.name}/${field.name}`) }))
}

const specialFields = new Map<string, Partial<Field>>([
  ['backup/passphrase', { passphrase: true }],
  ['outgoing/host', { requiredIfUsed: true }],
  ['variable/value', { variableValue: true }],
])

function fieldOf(name: string, schema: Schema, required = false): Field {
  const type = typeOf(schema)
  const field: Field = {
    name, type,
    title: text(schema.title) ?? words(name),
    required: required || schema['x-required'] === true,
    multiline: schema['x-multiline'] === true,
  }
  const put = <K extends keyof Field>(key: K, value: Field[K] | undefined) => {
    if (value !== undefined) field[key] = value
  }
  put('help', text(schema.description))
  put('default', schema.default)
  put('defaultIf', schema['x-default-if'] as Field['defaultIf'])
  put('example', exampleOf(schema))
  put('options', Array.isArray(schema.enum) ? schema.enum.map(String) : undefined)
  put('ref', text(schema['x-ref']))
  put('refTypes', isObject(schema['x-ref-types']) ? schema['x-ref-types'] as Record<string, string[]> : undefined)
  put('rank', typeof schema['x-rank'] === 'number' ? schema['x-rank'] : undefined)
  put('beside', text(schema['x-beside']))
  put('when', whenOf(schema))
  put('advanced', schema['x-advanced'] === true || undefined)
  put('variable', schema['x-variable'] === true || undefined)
  put('show', showOf(schema['x-show']))
  put('oneOf', text(schema['x-one-of']))
  put('min', typeof schema.minimum === 'number' && type !== 'size' ? schema.minimum : undefined)
  put('max', typeof schema.maximum === 'number' ? schema.maximum : undefined)
  put('pattern', patternOf(schema.pattern))
  put('secretNames', patternOf(schema['x-secret-names']))
  if (type === 'list') field.item = fieldOf('', isObject(schema.items) ? schema.items : {})
  if (type === 'object') field.fields = fieldsOf(schema)
  return field
}

function typeOf(schema: Schema): FieldType {
  if (schema['x-secret'] === true) return 'secret'
  if (schema['x-type'] === 'duration' || schema['x-type'] === 'size') return schema['x-type']
  const types = Array.isArray(schema.type) ? schema.type.filter((one) => one !== 'null') : [schema.type]
  if (types.length !== 1) return 'any'
  switch (types[0]) {
    case 'string': case 'integer': case 'number': case 'boolean': return types[0]
    case 'array': return 'list'
    case 'object': return isObject(schema.properties) ? 'object' : mapOrAny(schema)
    default: return Array.isArray(schema.enum) ? 'string' : 'any'
  }
}

/** An object of texts under free names is a map; other free objects are edited as JSON. */
function mapOrAny(schema: Schema): FieldType {
  const extra = schema.additionalProperties
  return isObject(extra) && extra.type === 'string' ? 'map' : 'any'
}

function whenOf(schema: Schema): Field['when'] {
  const when = schema['x-when']
  if (!isObject(when) || typeof when.field !== 'string' || !Array.isArray(when.in)) return undefined
  return { field: when.field, in: when.in.map(String), ...(typeof when.or === 'string' && { or: when.or }) }
}

function showOf(show: unknown): Field['show'] {
  return isObject(show) && Array.isArray(show.in) ? { field: String(show.field), in: show.in.map(String), not: show.not === true } : undefined
}

function exampleOf(schema: Schema): string | undefined {
  const first: unknown = Array.isArray(schema.examples) ? schema.examples[0] : undefined
  const one: unknown = Array.isArray(first) ? first[0] : first
  return one === undefined || isObject(one) ? undefined : String(one)
}

function patternOf(pattern: unknown): RegExp | undefined {
  if (typeof pattern !== 'string') return undefined
  try {
    return new RegExp(pattern, 'u')
  } catch {
    return undefined // the server's dialect knows more; it checks itself
  }
}

function text(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined
}

/** order_id → Order id */
function words(name: string): string {
  const spaced = name.replaceAll('_', ' ').replace(/([a-z])([A-Z])/g, '$1 $2')
  return spaced.charAt(0).toUpperCase() + spaced.slice(1)
}

/** The name of the variable that a field's value is bound to. In a map as a whole, `var` is an ordinary key. */
export const boundTo = (field: Field, value: unknown): string | undefined => (field.variable && field.type !== 'map' && isBinding(value) ? value.var : undefined)

/** Whether a field applies, given the object that it is in. */
export function applies(field: Field, siblings: readonly Field[], object: unknown): boolean {
  if (!field.when) return true
  const { field: name, in: values, or } = field.when
  if (or !== undefined && isObject(object) && object[or] === true) return true
  const chooser = siblings.find((other) => other.name === name)
  const chosen = isObject(object) ? (object[name] ?? chooser?.default) : chooser?.default
  return values.includes(String(chosen))
}

/** The spec without what does not apply: fields of a choice that was changed meanwhile. */
export function prune(fields: Field[], spec: unknown): Record<string, unknown> {
  const out: Record<string, unknown> = isObject(spec) ? { ...spec } : {}
  for (const field of fields) {
    if (!Object.hasOwn(out, field.name)) continue
    const value = out[field.name]
    if (!applies(field, fields, out)) delete out[field.name]
    else if (field.fields && isObject(value)) out[field.name] = prune(field.fields, value)
    else if (field.item?.fields && Array.isArray(value)) {
      const inner = field.item.fields
      out[field.name] = value.map((one) => prune(inner, one))
    }
  }
  return out
}
