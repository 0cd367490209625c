// Finds the field of a record that its rejection is about.
import type { Cause } from '../../api/types'
import type { RecordField } from './recordFields'

/** A cause can name the target's column instead of the source's field, so a unique value identifies the field too. */
export function faultyField(fields: readonly RecordField[], edits: Readonly<Record<string, string>>, cause: Cause | undefined): RecordField | undefined {
  const { field: name, value } = cause?.params ?? {}
  if (name === undefined) return undefined
  const named = fields.filter(({ label }) => label.toLowerCase() === name.toLowerCase())
  const valued = fields.filter(({ id, text }) => [edits[id] ?? text, JSON.stringify(edits[id] ?? text)].some((one) => one === value))
  return [named, valued].find((found) => found.length === 1)?.[0]
}
