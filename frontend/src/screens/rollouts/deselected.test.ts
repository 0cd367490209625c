import { expect, it } from 'vitest'
import { deselectedElsewhere, withDeselected } from './deselected'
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
