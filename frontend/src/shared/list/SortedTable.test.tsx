import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import { SortedTable } from './SortedTable'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

it('sorts ascending, descending, and then restores the default order', () => {
  const box = document.createElement('div')
  const root = createRoot(box)
  const columns = [{ id: 'n', title: 'Backlog', value: (n: number) => n }]
  act(() => root.render(<SortedTable rows={[10, 2, 30]} columns={columns}>{(rows) => rows.map((n) => <tr key={n}><td>{n};</td></tr>)}</SortedTable>))
  const click = () => {
    act(() => box.querySelector('button')?.click())
    return [box.querySelector('th')?.getAttribute('aria-sort'), box.querySelector('tbody')?.textContent]
  }
  expect([click(), click(), click()]).toEqual([['ascending', '2;10;30;'], ['descending', '30;10;2;'], ['none', '10;2;30;']])
  act(() => root.unmount())
})
