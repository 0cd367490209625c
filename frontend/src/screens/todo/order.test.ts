import { expect, it } from 'vitest'
import type { TodoItem } from '../../api/types'
import { helpOf } from '../../shared/todo/describe'
import { byUrgency } from './order'

const item = (id: string, day: number, rest: object = {}) => ({ id, kind: 'failed_messages', action: 'correct', since: `2030-01-0${day}T00:00:00Z`, ...rest }) as TodoItem

it('lists a paused cluster first, then a stopped queue, and says that it is stopped', () => {
  const stopped = item('stopped', 3, { reason: 'queue_stopped' })
  const items = [item('old', 1), item('due', 2, { due: '2030-02-01T00:00:00Z' }), stopped, item('paused', 4, { kind: 'paused', reason: 'cluster' })]
  expect(byUrgency(items.map((one) => ({ item: one }))).map((row) => row.item.id)).toEqual(['paused', 'stopped', 'due', 'old'])
  expect(helpOf(stopped)).toContain('stopped')
})
