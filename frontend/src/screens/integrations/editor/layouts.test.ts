import { expect, it } from 'vitest'
import { pathFromRecords, renamedPath, toggleBoundary, withPrefix, withReferences } from './layouts'

const columns = [{ name: 'sku', width: 4 }, { name: 'qty', width: 6, decimals: 2 }]

it('splits a column at a click, and joins the parts at the next', () => {
  const split = toggleBoundary(columns, 6)
  expect(split).toEqual([columns[0], { name: 'qty', width: 2, decimals: 2 }, { name: 'column3', width: 4 }])
  expect(toggleBoundary(split, 6)).toEqual(columns)
  expect(toggleBoundary(columns, 13).at(-1)).toEqual({ name: 'column3', width: 3 })
  expect(toggleBoundary(columns, 10)).toEqual(columns)
  expect(toggleBoundary(columns, 0)).toEqual(columns)
})

it('leaves the columns in place when the prefix changes', () => {
  expect(withPrefix({ name: 'item', starts: '1', columns }, '10').columns?.map((one) => one.width)).toEqual([3, 6])
  expect(withPrefix({ name: 'item', starts: '1', columns }, '10000').columns).toEqual([columns[1]])
})

const lines = [
  { name: 'head', once: true }, { name: 'order' }, { name: 'item', under: 'order', columns },
  { name: 'end', once: true, columns: [{ name: 'item', total: { op: 'sum', from: ['item.qty'] } }] },
]

it('finds a line from the records', () => {
  expect([0, 1, 2].map((i) => pathFromRecords(lines, i, 'order[].item[]'))).toEqual(['$parent.$parent.head.', '$parent.', ''])
  expect(pathFromRecords(lines, 2, '')).toEqual('order[].item[].')
})

it('renames references, but no column that has the name of the line', () => {
  expect(withReferences(lines, { line: 'item', column: 'qty', to: 'kg' })[3]?.columns?.[0]?.total?.from).toEqual(['item.kg'])
  expect(withReferences(lines, { line: 'order', to: 'batch' })[2]?.under).toBe('batch')
  expect(renamedPath('order[].item[].item', { line: 'item', to: 'part' }, true)).toBe('order[].part[].item')
})
