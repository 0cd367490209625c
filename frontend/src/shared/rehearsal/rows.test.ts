import { expect, it } from 'vitest'
import type { Difference } from '../../api/types'
import { extentText, fieldTitle } from './rows'

const difference = (more: Partial<Difference>): Difference => ({ source: 'stock', kind: 'changed', count: 1, example: { sample: 'a.csv' }, ...more })

it.each<[Partial<Difference>, string, string]>([
  [{ field: 'price', records: 25 }, 'price', 'Changed in 25 records'],
  [{ field: 'segments[].MSH.5', count: 3, records: 3 }, 'MSH-5', 'Changed in 3 messages'],
  [{ field: 'settings.changed.compare', setting: true }, 'Only changes: compared fields', 'Setting changed'],
  [{ field: 'settings.sql.table', setting: true }, 'Table', 'Setting changed'],
  [{ field: 'settings.theme' }, 'settings.theme', 'Changed in 1 message'],
  [{ kind: 'skipped', records: 2 }, 'Whole record or message', 'Now skipped in 2 records'],
])('names %j', (more, title, extent) => {
  expect([fieldTitle(difference(more)), extentText(difference(more))]).toEqual([title, extent])
})
