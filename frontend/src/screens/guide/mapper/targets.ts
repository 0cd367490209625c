// Derives the columns of a target from an example of what it accepts.
import { shown } from '../../../api/json'
import { isObject } from '../../../api/pointer'
import { t } from '../../../text'
import { parseInput } from '../validate'
import { type Column, keyOf, type Path, type Target, type ValueType } from './model'

export const maxColumns = 300
const maxDepth = 12

export const isCSVTarget = (target: Target) => target.kind === 'file' && !/^\s*[[{]/.test(target.example)

const firstLine = (table: string) => table.trim().split(/\r?\n/, 1)[0] ?? ''

export const delimiterOf = (table: string) => /[;\t|]/.exec(firstLine(table))?.[0] ?? ','

/** The distinct names in the header of a table. They cannot contain its delimiter. */
export const headerNames = (table: string) => [...new Set(firstLine(table).split(delimiterOf(table)).map((name) => name.trim().replace(/^"(.*)"$/, '$1')))].filter(Boolean)

function typeOf(value: unknown): ValueType {
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'number' || (typeof value === 'string' && shown(value) !== value)) return 'decimal' // see readJSON
  if (typeof value !== 'string') return 'text'
  return /^\d{4}-\d\d-\d\d$/.test(value) ? 'date' : /^\d{4}-\d\d-\d\dT\d\d:/.test(value) ? 'dateTime' : 'text'
}

/** The first element of a list stands for all of them. */
function columnsOfValue(value: unknown, path: Path): Column[] {
  if (path.length > maxDepth) throw new RangeError(t('mapper.error.large', { columns: maxColumns, depth: maxDepth }))
  if (Array.isArray(value)) return columnsOfValue(value[0], [...path, 0])
  if (isObject(value)) return Object.entries(value).flatMap(([name, inner]) => columnsOfValue(inner, [...path, name]))
  const type = typeOf(value)
  return [{ target: path, type, quoted: type !== 'decimal' && type !== 'boolean', required: false }]
}

function columnsOfJSON(example: string, path: Path): Column[] {
  const { value, error } = parseInput(example)
  if (error !== undefined || (value !== undefined && (value === null || typeof value !== 'object'))) throw new RangeError(t('mapper.error.example'))
  return value === undefined ? [] : columnsOfValue(value, path)
}

function columnsOf(target: Exclude<Target, { kind: 'sql' }>): Column[] {
  if (isCSVTarget(target)) return headerNames(target.example).map((name) => ({ target: [name], type: 'text', quoted: true, required: false }))
  if (target.kind !== 'http') return columnsOfJSON(target.example, [])
  if (target.operation) return target.operation.columns
  const parameters = [...target.path.matchAll(/\{(\w+)\}/g)].map(([, name = '']): Column => ({ target: ['params', name], type: 'text', quoted: true, required: true, needed: true }))
  return [...parameters, ...columnsOfJSON(target.example, ['json'])]
}

/** The columns of a target that is described by an example, or why the example is invalid. */
export function exampleColumns(target: Exclude<Target, { kind: 'sql' }>): { columns: Column[]; error?: string } {
  try {
    const columns = [...new Map(columnsOf(target).map((column) => [keyOf(column.target), column])).values()]
    return columns.length > maxColumns ? { columns: [], error: t('mapper.error.large', { columns: maxColumns, depth: maxDepth }) } : { columns }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    return { columns: [], error: error.message }
  }
}
