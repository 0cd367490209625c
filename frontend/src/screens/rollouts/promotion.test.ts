// Lost responses and the gate, with a simulated clock. e2e/rollouts.mjs runs them against real clusters.
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Cluster, Merge, RolloutTarget, VerifyRequest } from '../../api/types'
import { Progress } from './progress'
import { promotionStep } from './promotion'
import { runWaves } from './waves'

beforeEach(() => { vi.useFakeTimers() })
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

interface Scenario {
  stored?: Partial<RolloutTarget>
  plan?: Partial<Merge>
  /** The status and code with which the merge fails. */
  error?: [number, string]
  /** Whether the merge creates its revision. */
  commits?: boolean
  /** The result after 60 s; null is no response. */
  result?: string | null
  allow?: boolean
  reason?: string
}

/** Promotes to one cluster at revision 4, and reports whether the second wave started. */
async function run({ stored, plan: patch, error, commits = true, result = 'passed', allow = false, reason = 'no_calls' }: Scenario) {
  const began = Date.now()
  const plan: Merge = { revision: 4, applied: false, digest: 'reviewed', items: [], conflicts: 0, changes: [{ op: 'update', kind: 'service', name: 'orders', diff: [] }], ...patch }
  const failure = (status: number, code: string) => Response.json({ code }, { status })
  let committed = false
  let accepted = false
  const items = [{ kind: 'service', name: 'orders', result }]
  const respond = (url: string, { final, revision }: VerifyRequest) => {
    if (url.endsWith('clusters')) return Response.json({ items: [{ id: 'first' }] })
    if (url.includes('/second/')) return Response.json({ result: 'not_verified', reason: 'nothing_to_count', items: [] })
    if (url.endsWith('/accept')) {
      accepted = revision === 5
      return new Response(null, { status: 204 })
    }
    const counted = reason === 'nothing_to_count' ? Date.now() === began : final && Date.now() - began >= 60_000
    if (url.includes('/history')) return Response.json({ items: [{ revision: 5, reason: committed ? 'r (rollout r)' : 'hotfix' }] })
    if (url.endsWith('/verify')) return result === null ? failure(502, 'unreachable') : Response.json({ ...(counted ? { result, reason } : { result: 'passed' }), revision: 5, checkpoint: 'c', items })
    committed = commits
    return error ? failure(...error) : Response.json({ ...plan, revision: 5 })
  }
  vi.stubGlobal('fetch', (url: string, { body }: { body?: string }) => Promise.resolve(respond(url, JSON.parse(body ?? '{}') as VerifyRequest)))
  const targets = [{ cluster: 'first', name: '', wave: 1, state: 'pending', ...stored }, { cluster: 'second', name: '', wave: 2, state: 'pending' }]
  const progress = new Progress({ id: 'r', version: 1, created: '', name: 'r', observe_seconds: 60, allow_unverified: allow, source: { cluster: 's', revision: 1, keys: [] }, targets }, (next) => Promise.resolve(next))
  const step = promotionStep({ id: 'first' } as Cluster, 'reviewed', () => Promise.resolve({ plan, request: {} }))
  const running = runWaves(progress, new Map([['first', step], ['second', () => Promise.resolve()]]), new AbortController().signal)
  await vi.advanceTimersByTimeAsync(600_000)
  await running
  const { state, before } = progress.target('first')
  return [state, before !== undefined && 'revertible', accepted && 'accepted', progress.target('second').state === 'done' && 'continued'].filter(Boolean).join(' ')
}

it.each<[string, Scenario, string]>([
  ['calls that pass start the next wave', {}, 'done revertible continued'],
  ['only the result at the end counts', { result: 'failed', allow: true }, 'failed revertible'],
  ['parked runs stop the rollout', { result: 'failed', reason: 'runs_failed', allow: true }, 'failed revertible'],
  ['rejected records stop the rollout', { result: 'failed', reason: 'records_rejected', allow: true }, 'failed revertible'],
  ['unfinished runs wait', { result: 'not_verified', reason: 'runs_unfinished' }, 'unverified revertible'],
  ['not verified waits', { result: 'not_verified' }, 'unverified revertible'],
  ['not verified continues if the rollout allows it', { result: 'not_verified', allow: true }, 'done revertible accepted continued'],
  ['a failed cluster does not pass by having no calls', { stored: { state: 'failed', result: 'failed', changed: true, before: 4, revision: 5 }, result: 'not_verified', allow: true }, 'unverified revertible'],
  ['a remembered failure is never accepted automatically', { result: 'failed', reason: 'earlier_failure', allow: true }, 'unverified revertible'],
  ['reverting an earlier failure does not pass it on', { stored: { state: 'failed', result: 'failed', inherited: true, changed: true }, allow: true }, 'unverified'],
  ['calls do not verify what only later waves receive', { stored: { untested: ['package/orders'] } }, 'unverified revertible'],
  ['a cluster without changes fails if its calls do', { result: 'failed', reason: 'calls_failed', allow: true, plan: { changes: [] } }, 'failed'],
  ['a cluster without changes passes if its calls do', { plan: { changes: [] } }, 'done continued'],
  ['nothing to count skips the observation time', { result: 'not_verified', reason: 'nothing_to_count' }, 'unverified revertible'],
  ['a silent cluster never passes', { result: null, allow: true }, 'observing revertible'],
  ['a cluster without changes or calls has tested nothing', { result: 'not_verified', plan: { changes: [] } }, 'unverified'],
  ['another plan needs a new review', { plan: { digest: 'other' } }, 'pending'],
  ['another user\'s revision is not taken for the promotion', { error: [409, 'conflict'], commits: false }, 'pending'],
  ['a lost response does not skip the gate', { error: [502, 'unreachable'], result: 'failed' }, 'failed revertible'],
  ['a request that may still arrive stops the rollout', { error: [504, 'timeout'], commits: false }, 'applying revertible'],
  ['an earlier request that arrives during the retry is verified', { stored: { state: 'applying', before: 4 }, error: [409, 'conflict'], result: 'failed' }, 'failed revertible'],
])('%s', async (_, scenario, want) => {
  expect(await run(scenario)).toBe(want)
})
