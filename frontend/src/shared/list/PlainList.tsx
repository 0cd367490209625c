// A short list whose rows vary in height, with the filter bar and the frame of DataTable.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { t } from '../../text'
import { Blank } from '../ui/states'
import { FilterBar, SearchField } from './FilterBar'

interface PlainListProps<Row> {
  rows: readonly Row[]
  /** What the search looks at. */
  text: (row: Row) => string
  empty: ReactNode
  /** Renders the matching rows as a `SortedTable`. */
  children: (found: Row[]) => ReactNode
}

export function PlainList<Row>({ rows, text, empty, children }: PlainListProps<Row>): ReactNode {
  const [search, setSearch] = useState('')
  if (rows.length === 0) return empty
  const words = search.toLowerCase().split(/\s+/)
  const found = rows.filter((row) => words.every((word) => text(row).toLowerCase().includes(word)))
  return (
    <>
      <FilterBar>
        <SearchField value={search} onChange={setSearch} />
        <span className="quiet small push" role="status">{found.length === rows.length ? t('list.count', { n: rows.length }) : t('list.some', { n: found.length, all: rows.length })}</span>
      </FilterBar>
      {found.length === 0
        ? <Blank title={t('list.nothing')}><Button variant="default" onClick={() => setSearch('')}>{t('list.reset')}</Button></Blank>
        : <div className="list-frame">{children(found)}</div>}
    </>
  )
}
