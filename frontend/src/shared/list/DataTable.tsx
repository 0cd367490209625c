// A list of any rows: search, filters, order, choice of columns (remembered), selection,
// keyboard, and only the rows in sight in the page.
import { Button, Menu } from '@mantine/core'
import { Columns3, Download, ListFilter } from 'lucide-react'
import { type ReactNode, useMemo, useState } from 'react'
import * as z from 'zod/mini'
import { t } from '../../text'
import { saveText } from '../ui/file'
import { Blank } from '../ui/states'
import { useStored } from '../ui/store'
import { FilterBar, SearchField } from './FilterBar'
import { Grid } from './Grid'
import { type Column, csv, nextSort, plainView, visibleRows } from './rows'

export interface ShownColumn<Row> extends Column<Row> {
  show?: (row: Row) => ReactNode
  /** Shown until the user hides it, even if the stored choice of columns predates it. */
  automatic?: boolean
}

export interface TableProps<Row> {
  name: string
  label: string
  rows: readonly Row[]
  columns: ShownColumn<Row>[]
  id: (row: Row) => string
  text: (row: Row) => string
  open?: (row: Row) => string | undefined
  empty: ReactNode
  /** What the server found, in words: it searches and filters, so the list offers neither. */
  found?: string
  /** Server-side filters. They replace the column filters and the CSV button, and remain when no row matches. */
  filters?: ReactNode
  /** Height of the body rows in pixels, for cells with several lines. */
  rowHeight?: number
  /** Actions on the selected rows; without it nothing can be selected. */
  selected?: (rows: Row[], clear: () => void) => ReactNode
}

const shape = z.object({
  columns: z.array(z.string()),
  hidden: z.optional(z.array(z.string())),
  sort: z.string(),
  down: z.boolean(),
  filters: z.record(z.string(), z.string()),
  filtering: z.optional(z.boolean()),
})

export function DataTable<Row>(props: TableProps<Row>) {
  const { rows, columns, id, text } = props
  const standard = columns.filter((column) => column.standard).map((column) => column.id)
  const [view, setView] = useStored('list.' + props.name, shape, { columns: standard, sort: '', down: false, filters: {} })
  const [search, setSearch] = useState('')
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set())
  const shown = useMemo(() => columns.filter((column) => (column.automatic ? !view.hidden?.includes(column.id) : view.columns.includes(column.id))), [columns, view.columns, view.hidden])
  const shownIds = shown.map((column) => column.id)
  const remote = props.filters !== undefined
  const visible = useMemo(
    () => visibleRows(rows, columns, { ...plainView, ...view, search, ...(remote && { filters: {} }) }, text),
    [rows, columns, view, search, text, remote],
  )
  const local = props.found === undefined && !remote
  const filtering = local && (view.filtering === true || Object.keys(view.filters).length > 0)
  const picked = rows.filter((row) => chosen.has(id(row)))
  const set = (change: Partial<typeof view>) => setView({ ...view, ...change })
  const choose = (ids: string[]) => set({ columns: ids, hidden: columns.map((column) => column.id).filter((one) => !ids.includes(one)) })
  if (rows.length === 0 && !remote) return <>{props.empty}</>
  return (
    <div className="list">
      <FilterBar>
        {props.found === undefined && <SearchField value={search} onChange={setSearch} />}
        {local && <Button variant={filtering ? 'light' : 'default'} leftSection={<ListFilter size={14} aria-hidden />} aria-expanded={filtering} data-filter onClick={() => set(filtering ? { filtering: false, filters: {} } : { filtering: true })}>{t('list.filter')}</Button>}
        {props.filters}
        {picked.length > 0 && <span className="row">{t('list.selected', { n: picked.length })}{props.selected?.(picked, () => setChosen(new Set()))}</span>}
        <span className="quiet small push" role="status">
          {props.found ?? (visible.length === rows.length ? t('list.count', { n: rows.length }) : t('list.some', { n: visible.length, all: rows.length }))}
        </span>
        <ColumnMenu columns={columns} shown={shownIds} onToggle={(column) => choose(toggled(shownIds, column, columns))} />
        {!remote && <Button variant="subtle" color="gray" px="sm" leftSection={<Download size={14} aria-hidden />} onClick={() => saveText(props.name + '.csv', csv(visible, shown), 'text/csv')}>CSV</Button>}
      </FilterBar>
      {rows.length === 0 ? props.empty : visible.length === 0 && !filtering
        ? <Blank title={t('list.nothing')}><Button variant="default" onClick={() => { setSearch(''); set({ filters: {} }) }}>{t('list.reset')}</Button></Blank>
        : <Grid {...props} shown={shown} visible={visible} chosen={chosen} setChosen={setChosen} sort={view} onSort={(column) => set(nextSort({ ...plainView, ...view }, column))}
          filters={filtering ? view.filters : undefined} onFilter={(column, value) => set({ filters: withFilter(view.filters, column, value), filtering: true })}
          onReset={() => { setSearch(''); set({ filters: {}, filtering: true }) }} />}
    </div>
  )
}

function ColumnMenu({ columns, shown, onToggle }: { columns: { id: string; title: string }[]; shown: string[]; onToggle: (id: string) => void }) {
  return (
    <Menu position="bottom-end">
      <Menu.Target><Button variant="subtle" color="gray" px="sm" leftSection={<Columns3 size={14} aria-hidden />}>{t('list.columns')}</Button></Menu.Target>
      <Menu.Dropdown mah="60vh" style={{ overflowY: 'auto' }}>
        {columns.map(({ id, title }) => <Menu.CheckboxItem key={id} checked={shown.includes(id)} onChange={() => onToggle(id)}>{title}</Menu.CheckboxItem>)}
      </Menu.Dropdown>
    </Menu>
  )
}

function withFilter(filters: Record<string, string>, column: string, value: string): Record<string, string> {
  const next = { ...filters, [column]: value }
  if (value === '') delete next[column]
  return next
}

/** The chosen columns with one more or one less, in the list's own order; never none. */
function toggled(now: string[], id: string, all: { id: string }[]): string[] {
  const next = now.includes(id) ? now.filter((one) => one !== id) : [...now, id]
  return next.length === 0 ? now : all.map((column) => column.id).filter((one) => next.includes(one))
}
