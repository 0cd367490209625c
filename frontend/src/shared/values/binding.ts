// A binding, {"var": NAME}, stands in a spec for the value of a variable.
import { shown, writeJSON } from '../../api/json'
import { getAt, isObject } from '../../api/pointer'

export const isBinding = (value: unknown): value is { var: string } => isObject(value) && typeof value.var === 'string' && Object.keys(value).length === 1

interface Stored {
  spec?: unknown
  resolved?: unknown
}

/** A definition's spec with values instead of bindings. It is for display only: saving it would remove the bindings. */
export const plainSpec = (definition: Stored | null | undefined): unknown => definition?.resolved ?? definition?.spec

/** The names of the variables that a definition uses. Data that only looks like a binding is also in `resolved`. */
export function variablesOf({ spec, resolved }: Stored): string[] {
  if (resolved === undefined) return []
  const walk = (value: unknown, plain: unknown): string[] => {
    if (isBinding(value) && !isObject(plain)) return [value.var]
    return value !== null && typeof value === 'object' ? Object.entries(value).flatMap(([key, one]) => walk(one, getAt(plain, [key]))) : []
  }
  return [...new Set(walk(spec, resolved))]
}

/** A variable's value on one line. Strings in a list keep their quotes. */
export const valueText = (value: unknown): string => (typeof value === 'string' && value !== '' ? shown(value) : writeJSON(value ?? ''))
