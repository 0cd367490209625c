import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, MergeItem, RolloutTarget } from '../../api/types'
import { crossCheck, resumed, withReview, withUntested } from './deselected'
import { type Answer, initialAnswers, withChoice } from './review/answers'
import { emptyPlan, isPlanned, Plans } from './review/plans'
import { choicesOf, planGroups } from './review/rows'

afterEach(() => { vi.useRealTimers() })

const id = 'channel/portal/security'
const pending: RolloutTarget[] = ['north', 'south', 'west'].map((name, i) => ({ cluster: name, name, wave: i === 0 ? 1 : 2, state: 'pending' }))
const answer = (plans: Plans, names: string[], given: Answer) => plans.answer(names, (now) => withChoice(now, id, { answer: given, section: 'changes' }))

/** Reviews one item on the pending clusters. */
async function review(targets: RolloutTarget[], act?: (plans: Plans) => void, revision = 4) {
  vi.useFakeTimers()
  const candidates = targets.filter((one) => one.state === 'pending').map((target) => resumed({ target, name: target.name, cluster: { id: target.cluster } as Cluster }))
  const plans = new Plans(candidates, (_, { choices }) => {
    const action = (choices[id]?.answer ?? 'take') === 'take' ? 'copy' : 'retain'
    return Promise.resolve({ revision, applied: false, digest: action, conflicts: 0, changes: [], items: [{ id, kind: 'channel', name: 'portal', op: 'update', cause: 'source_changed', action }] })
  })
  plans.planAll()
  act?.(plans)
  await vi.runAllTimersAsync()
  const entries = crossCheck(plans.snapshot(), targets)
  const groups = planGroups(entries.filter(isPlanned)).map((group) => {
    const [{ plan }] = group
    return `${group.map((one) => one.id).join()} ${plan.conflicts > 0 ? 'conflict' : plan.digest}${plan.warnings?.length ? ' untested' : ''}${plan.errors?.length ? ' blocked' : ''}`
  })
  return { groups, stored: targets.map((one) => withReview(one, entries)) }
}

it('a deselected cluster stays deselected, with its own answers', async () => {
  const { stored } = await review(pending, (plans) => {
    answer(plans, ['north', 'south', 'west'], 'skip')
    plans.exclude('west', true)
  })
  expect((await review(stored)).groups).toEqual(['north,south retain'])
  expect((await review(stored, (plans) => plans.exclude('west', false), 5)).groups).toEqual(['north,south,west retain'])
})

it('a deselection needs an answer on the other clusters, which expires when they change', async () => {
  const { groups, stored } = await review(pending, (plans) => {
    answer(plans, ['north'], 'skip')
    answer(plans, ['south'], 'take')
  })
  expect(groups).toEqual(['west conflict untested', 'south copy untested', 'north retain'])
  const later = stored.map((one) => (one.wave === 1 ? { ...one, state: 'done', changed: true } : one))
  expect((await review(later)).groups).toEqual(['west conflict untested', 'south copy untested'])
  expect((await review(later, undefined, 5)).groups).toEqual(['south,west conflict untested'])
})

it('warns only if no earlier wave runs the item', async () => {
  expect((await review(pending, (plans) => plans.exclude('north', true))).groups).toEqual(['south,west copy untested'])
  expect((await review(pending.map((one) => (one.wave === 1 ? { ...one, state: 'done', changed: true } : one)))).groups).toEqual(['south,west copy'])
})

it.each([['failed', 'south,west copy blocked'], ['skipped', 'south,west copy']])('after a %s cluster that is not included: %s', async (state, want) => {
  expect((await review(pending.map((one) => (one.wave === 1 ? { ...one, state, changed: true } : one)))).groups).toEqual([want])
})

const creation: MergeItem = { id: 'channel/new', kind: 'channel', name: 'new', op: 'create', cause: 'source_changed', action: 'copy' }

it('asks about a deselected creation without listing its fields', () => {
  const north: RolloutTarget = { cluster: 'north', name: 'north', wave: 1, state: 'done', changed: true, retained: [creation.id], choices: { [creation.id]: { answer: 'skip', section: 'changes', revision: 1 } } }
  const target: RolloutTarget = { cluster: 'west', name: 'west', wave: 2, state: 'pending' }
  const plan = { ...emptyPlan(''), items: [creation, { ...creation, id: 'channel/new/service', field: 'service' }] }
  const [west] = crossCheck([{ id: 'west', name: 'west', target, cluster: { id: 'west' } as Cluster, answers: initialAnswers(), busy: false, excluded: false, plan }], [north, target])
  expect(west?.plan).toMatchObject({ items: [{ action: 'conflict' }], warnings: ['No earlier wave runs these changes: Channel new.'] })
  expect(choicesOf(creation, 'test')).toContainEqual(['keep', 'Do not create'])
})

it('does not store an answer that depends on an entered value', async () => {
  const { stored } = await review(pending, (plans) => {
    answer(plans, ['north'], 'take')
    plans.answer(['north'], (now) => ({ ...now, values: { [id]: 'own' } }))
  })
  expect(stored[0]?.choices).toEqual({})
})

it.each([
  ['retain retain copy', [1, 1, 0]],
  ['retain copy copy', [0, 0, 0]],
  ['retain retain retain', [0, 0, 0]],
])('with the actions %s in the waves 1, 1 and 2, %j items are untested', (actions, want) => {
  const targets = [1, 1, 2].map((wave, i) => ({ cluster: String(i), name: '', wave, state: 'pending' }))
  const reviewed = actions.split(' ').map((action, i) => ({ id: String(i), plan: { items: [{ id: 'package/orders', kind: 'package', name: 'orders', op: 'update' as const, cause: 'both_changed', action }] } }))
  expect(targets.map((one) => withUntested(one, targets, reviewed).untested?.length)).toEqual(want)
})
