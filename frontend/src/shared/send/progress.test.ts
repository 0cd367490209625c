import { expect, it } from 'vitest'
import type { IntegrationRun, Message } from '../../api/types'
import { messageOf, stateOf } from './progress'

const run = (state: string, counts = {}) => ({ state, counts: { read: 0, written: 0, skipped: 0, rejected: 0, ...counts } }) as IntegrationRun

it.each([
  ['a file that was not read yet', undefined, undefined, undefined, 'pending'],
  ['a failed attempt whose message is not listed yet', undefined, run('failed'), undefined, 'pending'],
  ['a failed attempt that the source repeats', undefined, run('failed'), 'retrying', 'retrying'],
  ['a successful retry', undefined, run('done', { written: 1 }), 'retrying', 'completed'],
  ['the last attempt', undefined, run('failed'), 'failed', 'failed'],
  ['a run with rejected records', undefined, run('done', { written: 1, rejected: 2 }), 'done', 'rejected'],
  ['a wrong credential', 401, undefined, undefined, 'refused'],
  ['a request that failed after a write', 503, run('failed', { written: 1 }), 'refused', 'failed'],
])('an integration with %s', (_, status, of, state, want) => {
  expect(stateOf({ at: '', status }, of, state ? { state } as Message : undefined, true)).toBe(want)
})

it.each([[201, undefined, 'completed'], [202, undefined, 'pending'], [202, 'done', 'completed'], [500, undefined, 'pending'], [500, 'failed', 'failed'], [503, 'refused', 'refused']])(
  'a request with the status %s and the state %s', (status, state, want) => {
    expect(stateOf({ at: '', status }, undefined, state ? { state } as Message : undefined, false)).toBe(want)
  })

it('finds the message of a file among those of its records and of other files', () => {
  const items = [{ id: 'own', source: 'a.csv/1' }, { id: 'record', source: 'a.csv/1', records: 'rejected' }, { id: 'other', source: 'b.csv/1' }] as Message[]
  expect(messageOf({ at: '', file: 'a.csv' }, items)?.id).toBe('own')
})
