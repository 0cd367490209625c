import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster } from '../../../api/types'
import { initialAnswers, withChoice } from './answers'
import { emptyPlan, Plans } from './plans'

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
