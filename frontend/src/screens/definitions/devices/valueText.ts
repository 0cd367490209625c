import { shown, writeJSON } from '../../../api/json'

/** A device's value as a service receives it, without grouping. Only very large numbers are rounded. */
export function valueText(value: unknown): string {
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) return value.toExponential(3)
  return value === null || value === undefined ? '–' : (typeof value === 'object' ? writeJSON(value) : shown(value)).replace(/(?<start>^.{60}).+/su, '$<start>…')
}
