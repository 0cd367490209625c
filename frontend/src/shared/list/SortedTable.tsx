// A plain table that sorts like DataTable, for rows whose height varies.
import { type ReactNode, useState } from 'react'
import { t } from '../../text'
import { type Column, nextSort, plainView, visibleRows } from './rows'

export type SortedColumn<Row> = Pick<Column<Row>, 'id' | 'title' | 'value' | 'align'> & { help?: string }

interface SortedTableProps<Row> {
  /** In their default order. */
  rows: readonly Row[]
  columns: readonly SortedColumn<Row>[]
  /** The rows end with a further cell for their actions. */
  actions?: boolean
  className?: string
  /** Renders the sorted rows as `<tr>` elements. */
  children: (sorted: Row[]) => ReactNode
}

export function SortedTable<Row>({ rows, columns, actions = false, className = '', children }: SortedTableProps<Row>): ReactNode {
  const [view, setView] = useState(plainView)
  const direction = view.down ? 'descending' : 'ascending'
  return (
    <table className={`plain ${className}`}>
      <thead>
        <tr>
          {columns.map(({ id, title, align, help }) => (
            <th key={id} className={align} title={help} aria-sort={view.sort === id ? direction : 'none'}>
              <button type="button" className="th" onClick={() => setView(nextSort(view, id))}>{title}{view.sort === id && (view.down ? ' ↓' : ' ↑')}</button>
            </th>
          ))}
          {actions && <th><span className="sr">{t('list.acts')}</span></th>}
        </tr>
      </thead>
      <tbody>{children(visibleRows(rows, columns, view, () => ''))}</tbody>
    </table>
  )
}
