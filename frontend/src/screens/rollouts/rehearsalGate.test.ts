import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, Difference, Merge, Rehearsal, RolloutTarget } from '../../api/types'
import { Progress } from './progress'
import { promotionStep } from './promotion'
import { rehearsalGate } from './rehearsalGate'
import { runWaves, type Step } from './waves'

const equal: Rehearsal = { id: 'r1', state: 'finished', verdict: 'equal', started_by: 'ann', started: '', revision: 4, total: 2, equal: 2, different: 0, rejected: 0, not_rehearsed: 0, up_to_first_write: 0 }
const partial: Rehearsal = { ...equal, verdict: 'partial', up_to_first_write: 2 }
const difference = (field: string): Difference => ({ source: 'orders', field, kind: 'changed', count: 1, example: { sample: 'c1', before: 'confidential', after: 'confidential too' } })
const differing = (...fields: string[]): Rehearsal => ({ ...equal, verdict: 'different', equal: 1, different: 1, differences: fields.map(difference) })

/** A promotion with two waves. The first cluster responds to a rehearsal with `cluster.response`, which can be a status and a code. */
function promotion(response: Rehearsal | [number, string], confirmed?: Rehearsal, stored: Partial<RolloutTarget> = {}) {
  const cluster = { response, revision: 4, rehearsals: 0, merges: 0, written: '' }
  const plan = (): Merge => ({ revision: cluster.revision, applied: false, digest: 'reviewed', items: [], conflicts: 0, changes: [{ op: 'update', kind: 'service', name: 'orders', diff: [] }] })
  const respond = (url: string) => {
    if (url.endsWith('/rehearsals')) {
      cluster.rehearsals++
      return Array.isArray(cluster.response) ? Response.json({ code: cluster.response[1] }, { status: cluster.response[0] }) : Response.json({ ...cluster.response, revision: cluster.revision })
    }
    if (!url.endsWith('/merge')) return Response.json({ result: 'passed', reason: 'nothing_to_count', items: [] })
    cluster.merges++
    return Response.json({ ...plan(), revision: cluster.revision + 1 })
  }
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(respond(url)))
  onTestFinished(() => { vi.unstubAllGlobals() })
  const targets = [{ cluster: 'first', name: '', wave: 1, state: 'pending', ...stored }, { cluster: 'second', name: '', wave: 2, state: 'pending' }]
  const progress = new Progress({ id: 'r', version: 1, created: '', name: 'r', observe_seconds: 0, source: { cluster: 's', revision: 1, keys: [] }, targets }, (next) => {
    cluster.written += JSON.stringify(next)
    return Promise.resolve(next)
  })
  const step = promotionStep({ id: 'first' } as Cluster, 'reviewed', () => Promise.resolve({ plan: plan(), request: {} }), rehearsalGate('first', { withoutReads: true, confirmed }))
  const run = async () => {
    await runWaves(progress, new Map<string, Step>([['first', step], ['second', () => Promise.resolve()]]), new AbortController().signal)
    return `${progress.rollout.targets.map((one) => one.state).join(' ')}, ${cluster.merges} merged`
  }
  return { cluster, run, accept: () => progress.set('first', { state: 'pending', rehearsal_accepted: true }) }
}

const [continues, stops] = ['done done, 1 merged', 'stopped pending, 0 merged']

it.each<[string, Rehearsal | [number, string], Rehearsal | undefined, string]>([
  ['equal messages continue', equal, undefined, continues],
  ['a cluster without samples continues', { ...equal, verdict: 'not_rehearsed', total: 0, equal: 0 }, undefined, continues],
  ['a user without the content permission continues', [403, 'forbidden'], undefined, continues],
  ['messages that were compared only up to a write stop', partial, undefined, stops],
  ['messages that need reads stop', { ...equal, verdict: 'not_rehearsed', equal: 0, not_rehearsed: 2 }, undefined, stops],
  ['a confirmed partial result continues', partial, partial, continues],
  ['a difference after a confirmed partial result stops', differing('price'), partial, stops],
  ['a difference stops', differing('price'), undefined, stops],
  ['a confirmed difference continues', differing('price'), differing('price', 'date'), continues],
  ['a further difference stops', differing('price', 'date'), differing('price'), stops],
  ['a further difference that is not listed stops', { ...differing('price'), omitted: 1 }, differing('price'), stops],
  ['a canceled rehearsal stops', { ...equal, state: 'canceled' }, undefined, stops],
  ['a rehearsal that was cut short stops', { ...equal, verdict: 'partial', incomplete: true }, undefined, stops],
  ['an error stops', [500, 'internal'], undefined, stops],
  ['an unreachable cluster stays pending', [502, 'unreachable'], undefined, 'pending pending, 0 merged'],
])('%s', async (_, response, confirmed, want) => {
  const { cluster, run } = promotion(response, confirmed)
  expect(await run()).toBe(want)
  expect(cluster.written).not.toContain('confidential')
})

it('continues after the user has accepted, and not before', async () => {
  const { cluster, run, accept } = promotion(differing('price'))
  expect([await run(), await run()]).toEqual([stops, stops])
  await accept()
  expect([await run(), cluster.rehearsals]).toEqual([continues, 2])
})

it.each([[['price'], continues], [['price', 'date'], stops]])('rehearses again if the cluster has changed since the stop: %j', async (fields, want) => {
  const { cluster, run, accept } = promotion(differing('price'))
  await run()
  await accept()
  Object.assign(cluster, { revision: 5, response: differing(...fields) })
  expect([await run(), cluster.rehearsals]).toEqual([want, 2])
})

it.each<[Partial<RolloutTarget>, string]>([[{ state: 'rehearsing' }, stops], [{ state: 'applying', before: 4 }, continues]])('resumes from %j', async (stored, want) => {
  expect(await promotion(differing('price'), undefined, stored).run()).toBe(want)
})
