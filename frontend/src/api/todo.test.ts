import { expect, it } from 'vitest'
import { ApiError } from './http'
import { clusterTodo, countText, countTodo } from './todo'
import type { Cluster, Rollout, TodoItem, TodoList } from './types'

const up = { id: 'a', state: 'up', signed_in_as: 'ada' } as Cluster
const empty: TodoList = { items: [] }
const one: TodoList = { items: [{ id: '1', count: 40 } as TodoItem] }
const failure = (status: number): ApiError => new ApiError({ type: '', title: '', status, code: 'x' })
const noRollouts = { rollouts: [], known: true }

it.each([
  ['complete', '', clusterTodo(up, empty)],
  ['complete', '1', clusterTodo(up, one)],
  ['complete', '4', clusterTodo(up, { ...one, omitted: 3 })],
  ['loading', '', clusterTodo(up, undefined)],
  ['incomplete', '?', clusterTodo(up, { items: [], incomplete: [{ source: 'messages', detail: '' }] })],
  ['unreachable', '?', clusterTodo({ ...up, state: 'down' }, empty)],
  ['unreachable', '1+', clusterTodo({ ...up, state: 'down' }, one)],
  ['stopped', '?', clusterTodo({ ...up, state: 'down', stopped: true }, undefined)],
  ['signedOut', '?', clusterTodo({ ...up, signed_in_as: '' }, one)],
  ['unsupported', '?', clusterTodo({ ...up, unsupported: { version: '1', next: '3', remote_upgrade: true } }, empty)],
  ['failed', '?', clusterTodo(up, empty, failure(503))],
])('counts a list that is %s as "%s"', (coverage, text, list) => {
  expect([list.coverage, countText(countTodo([list, clusterTodo(up, empty)], noRollouts))]).toEqual([coverage, text])
})

it('counts waiting rollouts, and does not assume that there are none', () => {
  expect(countText(countTodo([clusterTodo(up, one)], { rollouts: [{} as Rollout], known: true }))).toBe('2')
  expect(countTodo([clusterTodo(up, empty)], { rollouts: [], known: false }).exact).toBe(false)
})

it('does not count the pauses of a restore on a test copy', () => {
  const items = [...['cluster', 'backup', 'runs', 'job'].map((reason) => ({ kind: 'paused', reason })), { kind: 'approval' }] as TodoItem[]
  expect([up, { ...up, copy_of: 'depot' }].map((cluster) => countTodo([clusterTodo(cluster, { items })], noRollouts).n)).toEqual([5, 2])
})
