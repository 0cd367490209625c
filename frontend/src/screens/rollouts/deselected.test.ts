import { expect, it } from 'vitest'
import { deselectedElsewhere, withDeselected, withUntested } from './deselected'
import { initialAnswers, withChoice } from './review/answers'
import { emptyPlan } from './review/plans'

it('a deselection stays with its cluster, and the other reviews name it', () => {
  const id = 'channel/portal/security'
  const answers = withChoice(initialAnswers([id]), 'package/orders', { answer: 'skip', section: 'conflicts' })
  const targets = ['north', 'south', 'west'].map((name) => withDeselected({ cluster: name, name, wave: 1, state: 'pending' }, [{ id: 'north', answers }]))
  expect(targets.map((one) => one.deselected)).toEqual([[id], undefined, undefined])
  const warnings = (action: string) => deselectedElsewhere({ ...emptyPlan(''), items: [{ id, kind: 'channel', name: 'portal', op: 'create', cause: 'source_changed', action }] }, targets)
  expect(warnings('copy')).toEqual([`Selected here, but deselected for north: ${id}.`])
  expect(warnings('retain')).toEqual([])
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
