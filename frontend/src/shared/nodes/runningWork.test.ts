import { expect, it } from 'vitest'
import { itemText, showsDuration, workStatus } from './runningWork'

it('names work that is not a request', () => {
  const item = { kind: 'job', name: 'export', count: 2 }
  expect(workStatus({ count: 2, items: [item] }, 0)).toBe('2 tasks still running')
  expect(workStatus({ count: 0, items: [] }, 0)).toBe('No running work.')
  expect(itemText(item)).toBe('2 job runs: export')
  expect(itemText({ kind: 'later', count: 1 })).toBe('1 service call')
})

it('a closing source has no duration', () => {
  expect(['source', 'job'].map((kind) => showsDuration({ kind, count: 1 }))).toEqual([false, true])
})
