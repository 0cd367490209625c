// Reads a spec through the fields of its kind: what it refers to, and what another cluster can compare with it.
import { writeJSON } from '../../api/json'
import { isObject, type Path, setAt } from '../../api/pointer'
import type { Kind } from '../../api/types'
import { type Field, fieldsOfKind } from '../form/model'
import { secretPaths } from '../form/secrets'
import { isBinding } from '../values/binding'
import { unsealed } from '../values/diff'

export type FieldsByKind = ReadonlyMap<string, Field[]>

export const fieldsByKind = (kinds: readonly Kind[]): FieldsByKind => new Map(kinds.map((kind) => [kind.name, fieldsOfKind(kind)]))

export interface Leaf {
  at: Path
  /** For an entry of a map, the map. */
  field: Field
  value: unknown
}

/** The values that are set in a spec. A list of scalars is one value, and so is free-form JSON. */
export function leavesOf(fields: readonly Field[], spec: unknown, parent: Path = []): Leaf[] {
  if (!isObject(spec)) return []
  return fields.flatMap((field) => {
    const value = spec[field.name]
    if (value === undefined) return []
    const at = [...parent, field.name]
    const inner = field.item?.fields
    if (field.fields) return leavesOf(field.fields, value, at)
    if (inner && Array.isArray(value)) return value.flatMap((one, i) => leavesOf(inner, one, [...at, i]))
    if (field.type === 'map' && isObject(value)) return Object.entries(value).map(([name, one]) => ({ at: [...at, name], field, value: one }))
    return [{ at, field, value }]
  })
}

/** The name of the variable that a value is bound to. */
export const variableOf = ({ field, value }: Leaf): string | undefined =>
  (field.type !== 'any' && isObject(value) && typeof value.var === 'string' ? value.var : undefined)

/** kind/name of every definition that a spec refers to, including variables. */
export function referencesOf(fields: readonly Field[], spec: unknown): string[] {
  return leavesOf(fields, spec).flatMap((leaf) => {
    const variable = variableOf(leaf)
    if (variable !== undefined) return [`variable/${variable}`]
    if (leaf.field.item?.variable) return [leaf.value].flat().filter(isBinding).map((one) => `variable/${one.var}`)
    const kind = leaf.field.ref ?? leaf.field.item?.ref
    return kind ? [leaf.value].flat().flatMap((name) => (typeof name === 'string' && name !== '' ? [`${kind}/${name}`] : [])) : []
  })
}

export const hidden = '•••'

/** A spec in which all secrets are equal, and a binding or a list of scalars is one string. For display and comparison only. */
export function comparable(fields: readonly Field[], spec: unknown): unknown {
  let out = secretPaths(fields, spec).reduce((masked, at) => setAt(masked, at, hidden), unsealed(spec, hidden))
  for (const leaf of leavesOf(fields, out)) {
    const variable = variableOf(leaf)
    if (variable !== undefined) out = setAt(out, leaf.at, `{var: ${variable}}`)
    else if (leaf.field.type === 'list') out = setAt(out, leaf.at, writeJSON(leaf.value))
  }
  return out
}
