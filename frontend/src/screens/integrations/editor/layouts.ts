// Changes of a layout. Each retains the references between its lines.
import type { IntegrationColumn, IntegrationLine, IntegrationLineTotal, IntegrationTarget } from '../../../api/types'
import { freeName } from './draft'

export const isEdi = (format: string | undefined): boolean => format === 'edifact' || format === 'x12'

/** Whether a layout or an embedded file prescribes the fields of a target. */
export function prescribesFields({ file, mail }: IntegrationTarget): boolean {
  const { format, layout } = file ?? mail?.attachment ?? {}
  return format === 'fixed' || format === 'bytes' || (format === 'csv' && !!layout?.length)
}

export const widthOf = (columns: readonly IntegrationColumn[]): number => columns.reduce((sum, one) => sum + (one.width ?? 0), 0)

export const newColumnName = (columns: readonly IntegrationColumn[]): string => freeName(`column${columns.length + 1}`, (name) => columns.some((one) => one.name === name), '_')

/** Starts a column at a position after the prefix, or joins the two that meet there. */
export function toggleBoundary(columns: readonly IntegrationColumn[], position: number): IntegrationColumn[] {
  if (position <= 0) return [...columns]
  const name = newColumnName(columns)
  const i = columns.findIndex((_, n) => widthOf(columns.slice(0, n + 1)) >= position)
  const [column, next] = [columns[i], columns[i + 1]]
  if (!column) return [...columns, { name, width: position - widthOf(columns) }]
  const [width, rest] = [column.width ?? 0, widthOf(columns.slice(0, i + 1)) - position]
  if (rest > 0) return columns.toSpliced(i, 1, { ...column, width: width - rest }, { name, width: rest })
  return next ? columns.toSpliced(i, 2, { ...(column.name ? column : next), width: width + (next.width ?? 0) }) : [...columns]
}

/** The first column gives or takes the positions, so that the others stay where they are. */
export function withPrefix(line: IntegrationLine, starts: string): IntegrationLine {
  const [first, ...others] = line.columns ?? []
  const width = (first?.width ?? 0) + (line.starts ?? '').length - starts.length
  if (!first?.width || width < 0) return { ...line, starts }
  return { ...line, starts, columns: width === 0 ? others : [{ ...first, width }, ...others] }
}

/** A line, and those that it is under. */
export function ancestry(lines: readonly IntegrationLine[], index: number): IntegrationLine[] {
  const line = lines[index]
  return line ? [...ancestry(lines, lines.slice(0, index).findLastIndex((one) => one.name === line.under)), line] : []
}

/** The names of a path, without their brackets. */
const namesOf = (path: string): string[] => path.replaceAll('[]', '').split('.').filter(Boolean)

/** The path of a line as the records have it, with a final dot unless it is empty. */
export function pathFromRecords(lines: readonly IntegrationLine[], index: number, records: string): string {
  const [own, around] = [ancestry(lines, index), namesOf(records)]
  const shared = own.filter((one, i) => one.name === around[i]).length
  return '$parent.'.repeat(around.length - shared) + own.slice(shared).map((one) => `${one.name}${one.once ? '' : '[]'}.`).join('')
}

/** A line, or one of its columns, and its new name. */
export interface Renaming { line: string; column?: string | undefined; to: string }

/** Applies a renaming to the path of a line, or to one that ends in LINE.COLUMN. */
export function renamedPath(path: string, { line, column, to }: Renaming, endsInColumn: boolean): string {
  const parts = path.split('.')
  const names = namesOf(path)
  if (column !== undefined) return endsInColumn && names.at(-2) === line && names.at(-1) === column ? parts.with(parts.length - 1, to).join('.') : path
  return parts.map((part, i) => (names[i] === line && !(endsInColumn && i === parts.length - 1) ? to + part.slice(line.length) : part)).join('.')
}

function renamedTotal(total: IntegrationLineTotal, renaming: Renaming): IntegrationLineTotal {
  const { from = [], by } = total
  const renamesCode = !!by && by === renaming.column && from.some((one) => namesOf(one)[0] === renaming.line)
  return { ...total, from: from.map((one) => renamedPath(one, renaming, total.op === 'sum')), ...(renamesCode && { by: renaming.to }) }
}

/** Applies a renaming to the references of a layout. */
export const withReferences = (lines: readonly IntegrationLine[], renaming: Renaming): IntegrationLine[] => lines.map((line) => ({
  ...line,
  ...(line.under && { under: renamedPath(line.under, renaming, false) }),
  ...(line.columns && {
    columns: line.columns.map(({ total, ...column }) => ({ ...column, ...(total && { total: renamedTotal(total, renaming) }) })),
  }),
}))

export const hasTotals = (lines: readonly IntegrationLine[] = [], op?: string): boolean => lines.some((line) => line.columns?.some(({ total }) => total && (!op || total.op === op)))
