// Reads the JSON Schemas of a tool.
import { writeJSON } from '../../../api/json'
import { getAt, isObject, parsePointer, setAt } from '../../../api/pointer'

export interface Property {
  /** Such as lines[].sku. */
  path: string
  type: string
  required: boolean
  description: string
}

const maxDepth = 4
const maxProperties = 200

const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])

function resolved(root: unknown, schema: unknown): unknown {
  const ref = getAt(schema, ['$ref'])
  return typeof ref === 'string' && ref.startsWith('#') ? getAt(root, parsePointer(ref.slice(1))) : schema
}

function typeOf(schema: unknown): string {
  const values = list(getAt(schema, ['enum']))
  if (values.length > 0) return values.map((one) => writeJSON(one)).join(' | ')
  const choices = [schema, ...list(getAt(schema, ['anyOf'])), ...list(getAt(schema, ['oneOf']))]
  return [...new Set(choices.flatMap((one) => getAt(one, ['type']) ?? []))].map(String).join(' | ')
}

/** The properties of an object, each followed by those nested in it. */
export function propertiesOf(root: unknown): Property[] {
  const all: Property[] = []
  const visit = (schema: unknown, prefix: string, depth: number): void => {
    const properties = getAt(schema, ['properties'])
    for (const [name, declared] of Object.entries(isObject(properties) && depth < maxDepth ? properties : {})) {
      if (all.length === maxProperties) return
      const one = resolved(root, declared)
      const description = getAt(declared, ['description']) ?? getAt(one, ['description'])
      all.push({ path: prefix + name, type: typeOf(one), required: list(getAt(schema, ['required'])).includes(name), description: typeof description === 'string' ? description : '' })
      visit(one, `${prefix}${name}.`, depth + 1)
      visit(resolved(root, getAt(one, ['items'])), `${prefix}${name}[].`, depth + 1)
    }
  }
  visit(resolved(root, root), '', 0)
  return all
}

export const isOpenObject = (schema: unknown): boolean => getAt(schema, ['additionalProperties']) !== false

/** The arguments that a user enters. The dialog adds the request_id. */
export const withoutRequestId = (schema: unknown): unknown => setAt(schema, ['properties', 'request_id'], undefined)
