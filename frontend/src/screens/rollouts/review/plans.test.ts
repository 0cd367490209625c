import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, MergeItem } from '../../../api/types'
import { initialAnswers, withChoice, withCurrentValues } from './answers'
import { emptyPlan, type Planned, Plans } from './plans'
import { planGroups } from './rows'

afterEach(() => { vi.useRealTimers() })

it('asks again if the value that an answer overwrites has changed', async () => {
  vi.useFakeTimers()
  const id = 'package/orders'
  let target = 'first hotfix'
  const plans = new Plans([{ name: 'North', cluster: { id: 'north' } as Cluster, target: { cluster: 'north', name: 'North', wave: 1, state: 'pending' } }], (_, { choices }) =>
    Promise.resolve({ ...emptyPlan(''), items: [{ id, kind: 'package', name: 'orders', op: 'update', cause: 'both_changed', action: choices[id] ? 'copy' : 'conflict', target }] }))
  const action = async () => {
    plans.planAll()
    await vi.runAllTimersAsync()
    return plans.snapshot()[0]?.plan?.items[0]?.action
  }
  expect(await action()).toBe('conflict')
  plans.answer(['north'], (now) => withChoice(now, id, { answer: 'take', section: 'conflicts' }))
  expect(await action()).toBe('copy')
  target = 'second hotfix'
  expect(await action()).toBe('conflict')
})

it('drops the values of a deselected definition', () => {
  const answers = { ...initialAnswers(), values: { 'outgoing/erp/url': 'a', 'outgoing/erp2/url': 'b' } }
  expect(withChoice(answers, 'outgoing/erp', { answer: 'skip', section: 'changes' }).values).toEqual({ 'outgoing/erp2/url': 'b' })
})

const url = (patch: Partial<MergeItem>): MergeItem => ({ id: 'outgoing/erp/url', kind: 'outgoing', name: 'erp', op: 'update', cause: 'both_changed', action: 'copy', source: { var: 'erp' }, ...patch })

it.each<[unknown[], string | undefined]>([
  [['https://north'], 'https://north'], [[['a', 'b']], 'a, b'], [['a', 'b'], undefined], [['•••'], undefined], [['long… 0f3a'], undefined], [[{ var: 'old' }], undefined], [[undefined], undefined],
])('a variable that replaces %j starts as %s', (targets, want) => {
  const items = targets.map((target) => url({ target }))
  expect(withCurrentValues(initialAnswers(), ['erp'], items).variables.erp).toBe(want)
  expect(withCurrentValues({ ...initialAnswers(), variables: { erp: '' } }, ['erp'], items).variables.erp).toBe('')
})

it('orders plans by urgency, and shows a move into a variable once', () => {
  const items = { idle: url({ action: 'retain' }), north: url({ target: 'n' }), south: url({ target: 's' }), east: url({ action: 'conflict', source: 't', target: 'e' }), west: url({ action: 'conflict', source: 't', target: 'w' }) }
  const all = Object.entries(items).map(([id, item]) => ({ id, answers: initialAnswers(), plan: { ...emptyPlan(id), items: [item] } }) as Planned)
  expect(planGroups(all).map((group) => group.map((one) => one.id).join())).toEqual(['east', 'west', 'north,south', 'idle'])
})
