// Flattens the records of a preview for display.
import { isObject } from '../../../api/pointer'
import type { IntegrationTarget } from '../../../api/types'
import { bytes, optionalText, t } from '../../../text'

/** The values and lists of a record, by dotted name. A file's content is represented by its size. */
export function cellsOf(value: unknown, name = ''): [string, unknown][] {
  if (!isObject(value)) return [[name || t('builder.value'), value]]
  if ('$blob' in value) return [[name, bytes(Number(value['size']))]]
  return Object.entries(value).flatMap(([key, inner]) => cellsOf(inner, name === '' ? key : `${name}.${key}`))
}

/** Names the state of a cell without a value, so that absent, null and empty text look different. */
export function stateLabel(value: unknown, absent: string): string | undefined {
  if (value === undefined) return absent
  if (value === null) return 'null'
  return value === '' ? t('builder.data.empty') : undefined
}

/** The values of a record, and of the first element of each list, by the label of their path. */
export const examplesOf = (record: unknown, parent = ''): [string, unknown][] =>
  cellsOf(record, parent).flatMap(([name, value]) => (Array.isArray(value) ? examplesOf(value[0], `${name}[]`) : [[name, value]]))

const valuesOf = (record: unknown, parent = ''): [string, unknown][] =>
  cellsOf(record, parent).flatMap(([name, value]) => (Array.isArray(value) ? value.flatMap((element) => valuesOf(element, `${name}[]`)) : [[name, value]]))

/** The distinct texts of a field in some records, by the label of its path. Long ones are shortened. */
export function textsOf(records: readonly unknown[], label: string): string[] {
  const values = records.flatMap((record) => valuesOf(record)).filter(([name]) => name === label || `${name}.#text` === label).map(([, value]) => value)
  const texts = values.flatMap((value) => (typeof value === 'string' || typeof value === 'number' ? [String(value).trim().slice(0, 4000)] : []))
  return [...new Set(texts)].filter(Boolean)
}

/** The member of a target's input that holds mapped fields. */
const wrapperOf = ({ http, publish, reply, sql }: IntegrationTarget): string | undefined => (http || publish || reply ? 'json' : sql?.mode === 'replace' ? 'key' : undefined)

/** Replaces the wrapper of a target's input with its fields. The other members get labels. */
export function unwrapped(target: IntegrationTarget, record: unknown): unknown {
  const wrapper = wrapperOf(target)
  if (wrapper === undefined || !isObject(record)) return record
  return Object.fromEntries(Object.entries(record).flatMap(([name, value]): [string, unknown][] =>
    (name === wrapper && isObject(value) ? Object.entries(value) : [[optionalText(`builder.data.member.${name}`) ?? name, value]])))
}
