// Timing and outages of a rollout, with a simulated clock. e2e/rollouts.mjs runs it against real clusters.
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ApiError } from '../../api/http'
import type { Rollout } from '../../api/types'
import { Progress } from './progress'
import { runWaves, type Step } from './waves'

/** The rules of a cluster's findings, some seconds after its change; negative before it. Null is no response. */
type Health = (seconds: number) => string[] | null

const unreachable = new ApiError({ type: 'about:blank', title: 'unreachable', status: 502, code: 'unreachable' })

beforeEach(() => { vi.useFakeTimers() })
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Rolls out to `first` and then to a healthy cluster, with 60 s of observation. */
async function run(first: Health, { step, pauseAt }: { step?: Step | string; pauseAt?: number } = {}) {
  const began = Date.now()
  const changed = new Map<string, number>()
  vi.stubGlobal('fetch', (url: string) => {
    const at = changed.get('first')
    const rules = url.includes('/first/') ? first(at === undefined ? -1 : (Date.now() - began) / 1000 - at) : []
    const findings = rules?.map((rule) => ({ rule, condition: rule, severity: 'critical', kind: 'service', name: 'orders', message: rule }))
    return Promise.resolve(findings ? Response.json({ level: true, revision: 1, health: { findings } }) : Response.json(unreachable.problem, { status: 502 }))
  })
  const change = (cluster: string): Step => () => Promise.resolve(void changed.set(cluster, (Date.now() - began) / 1000))
  const targets = ['first', 'second'].map((cluster, i) => ({ cluster, name: cluster, wave: i + 1, state: 'pending' }))
  const rollout: Rollout = { id: 'r', version: 1, created: '', name: 'r', observe_seconds: 60, targets }
  const progress = new Progress(rollout, (next) => Promise.resolve(next))
  const pause = new AbortController()
  if (pauseAt !== undefined) setTimeout(() => pause.abort(), pauseAt * 1000)
  const running = runWaves(progress, new Map([['first', step ?? change('first')], ['second', change('second')]]), pause.signal)
  await vi.advanceTimersByTimeAsync(600_000)
  await running
  return { states: progress.rollout.targets.map((one) => one.state).join(' '), second: changed.get('second') }
}

it.each<[string, Health, string, number | undefined]>([
  ['a healthy cluster is observed for the whole time', () => [], 'done done', 60],
  ['a finding from before the change does not count', () => ['disk'], 'done done', 60],
  ['a finding that clears restarts the observation', (s) => (s >= 10 && s < 20 ? ['inactive'] : []), 'done done', 80],
  ['a finding in the last second fails the cluster', (s) => (s >= 59 ? ['error-rate'] : []), 'failed pending', undefined],
  ['a finding that comes and goes fails the cluster', (s) => (s % 30 > 20 ? ['error-rate'] : []), 'failed pending', undefined],
  ['a cluster that stops responding after its change fails', (s) => (s >= 5 ? null : []), 'failed pending', undefined],
  ['time without a response does not count as healthy', (s) => (s >= 5 && s < 55 ? null : []), 'done done', 115],
  ['no later wave starts if nothing has tested the change', () => null, 'pending pending', undefined],
])('%s', async (_, health, states, second) => {
  expect(await run(health)).toEqual({ states, second })
})

it('passes a cluster that the review showed as excluded', async () => {
  expect(await run(() => null, { step: 'unreachable' })).toEqual({ states: 'pending done', second: 0 })
})

it('stops if a cluster rejects the change', async () => {
  expect(await run(() => [], { step: () => Promise.reject(new Error('invalid')) })).toEqual({ states: 'failed pending', second: undefined })
})

it('stops if it is unknown whether a change arrived', async () => {
  const step: Step = async (progress) => {
    await progress.set('first', { state: 'applying' })
    throw unreachable
  }
  expect(await run(() => [], { step })).toEqual({ states: 'applying pending', second: undefined })
})

it('starts no further wave after a pause', async () => {
  expect(await run(() => [], { pauseAt: 30 })).toEqual({ states: 'observing pending', second: undefined })
})
