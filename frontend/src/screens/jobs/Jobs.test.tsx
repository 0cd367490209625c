import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, Job, Run, Schedule } from '../../api/types'
import JobsScreen from './Jobs'
import { eventually } from '../../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString()
const cluster: Cluster = {
  id: 'bench', name: 'Test bench', urls: ['https://127.0.0.1:1'], fingerprint: 'sha256:00', protected: false, read_only: false,
  state: 'up', since: ago(9), seen: ago(1), addresses: [], signed_in_as: 'ann', role: 'operator',
}
const schedule: Schedule = { leader: 'n1', term: 3, since: ago(900), state: 'up', candidates: ['n1'], waiting: 0, running: 0, delay_p50_ms: 4, delay_p99_ms: 30, clock_off_ms: 0, housekeeping: [{ name: 'trim-history', does: 'Deletes old revisions' }] }
const run = (change: Partial<Run> = {}): Run => ({ id: 'r1', job: 'nightly', planned: ago(3600), origin: 'schedule', state: 'done', started: ago(3600), finished: ago(3590), took_ms: 10_000, ...change })
const job: Job = { job: 'nightly', id: 'j1', service: 'demo.orders', when: '30 2 * * *', zone: 'UTC', state: 'waiting', next: ago(-600), running: 0, waiting: 0, failures: 0 }

/** Opens the screen where these paths have answers, and answers with it and with what was asked. */
async function open(answers: Record<string, unknown>, { path = [], query = {}, role = 'operator' }: { path?: string[]; query?: Record<string, string>; role?: string } = {}) {
  const asked: { path: string; body: unknown }[] = []
  vi.stubGlobal('fetch', (input: string, init?: RequestInit) => {
    const to = input.replace(/^.*\/v1\//, '')
    asked.push({ path: to, body: typeof init?.body === 'string' ? JSON.parse(init.body) : undefined })
    const known = Object.keys(answers).find((start) => to.split('?')[0] === start)
    return Promise.resolve(Response.json(known ? answers[known] : { items: [], health: { state: 'ok', findings: [] } }))
  })
  ends.push(() => vi.unstubAllGlobals())
  const box = document.createElement('div')
  document.body.append(box)
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => act(() => root.unmount()), () => queries.clear(), () => box.remove())
  const route = { path: ['c', 'bench', 'jobs', ...path], query }
  await act(async () => root.render(
    <MantineProvider env="test"><QueryClientProvider client={queries}><JobsScreen cluster={{ ...cluster, role }} route={route} /></QueryClientProvider></MantineProvider>,
  ))
  const until = (holds: () => void) => eventually(() => act(async () => holds()))
  const press = (text: string) => act(async () => {
    const button = [...(document.querySelector('[role=dialog]') ?? document).querySelectorAll('button')].find((one) => one.textContent === text)
    expect(button, text).toBeDefined()
    button?.click()
  })
  return { box, asked, until, press }
}

it('without jobs it says what they are, and offers to make one to who may', async () => {
  const developer = await open({ schedule }, { role: 'developer' })
  await developer.until(() => expect(developer.box.textContent).toContain('No jobs yet'))
  expect(developer.box.querySelector('.blank a')?.getAttribute('href')).toBe('#/c/bench/new/job')
  await developer.until(() => expect(developer.box.textContent).toContain('trim-history'))
  const viewer = await open({ schedule }, { role: 'viewer' })
  await viewer.until(() => expect(viewer.box.textContent).toContain('No jobs yet'))
  expect(viewer.box.querySelector('.blank a')).toBeNull()
})

it('what went wrong stands with its reason, as text', async () => {
  const { box, until } = await open({ schedule, jobs: { items: [job] }, runs: { items: [run(), run({ id: 'r2', state: 'failed', reason: '<b>no</b> disk' })] } })
  await until(() => expect(box.querySelector('[data-trouble="failed"]')?.textContent).toContain('<b>no</b> disk'))
  expect(box.querySelectorAll('[data-trouble]')).toHaveLength(1)
  expect(box.querySelector('[data-trouble] a')?.getAttribute('href')).toBe('#/c/bench/jobs/nightly?run=r2')
})

it('says at once when nobody schedules, and when all jobs are paused', async () => {
  const down = await open({ schedule: { ...schedule, leader: '', state: 'down', why: 'The ODB does not answer.' }, jobs: { items: [job] } })
  await down.until(() => expect(down.box.querySelector('[role=alert]')?.textContent).toContain('The ODB does not answer.'))
  const paused = await open({ schedule: { ...schedule, state: 'paused', pause: { since: ago(60), by: 'ann', why: 'stocktaking' } }, jobs: { items: [job] } })
  await paused.until(() => expect(paused.box.textContent).toContain('stocktaking'))
  await paused.press('Resume all')
  await paused.until(() => expect(paused.asked.some((one) => one.path === 'schedule/resume')).toBe(true))
})

it('a job is run now, with its own payload unless another is typed', async () => {
  const { asked, box, until, press } = await open({
    schedule, 'jobs/nightly': job, 'jobs/nightly/run': run({ state: 'planned' }), 'runs/r1': run(), 'definitions/job/nightly': { name: 'nightly', spec: { payload: { day: 1 } } },
  }, { path: ['nightly'] })
  await until(() => expect(box.querySelector('h1')?.textContent).toBe('nightly'))
  await press('Run now')
  const field = () => document.querySelector<HTMLTextAreaElement>('[role=dialog] textarea:not([aria-hidden])')
  await until(() => expect(field()?.value).toBe('{\n  "day": 1\n}'))
  await press('Run now')
  await until(() => expect(asked.find((one) => one.path === 'jobs/nightly/run')?.body).toEqual({}))
})

it('why it did not run is answered with what that rests on', async () => {
  const answer = { job: 'nightly', at: ago(0), answer: 'It was paused by ann.', facts: ['02:00 paused by ann', '04:00 resumed'] }
  const { box, asked, until } = await open({ schedule, 'jobs/nightly': job, 'jobs/nightly/why': answer }, { path: ['nightly'], query: { why: '2027-03-28T02:30' } })
  await until(() => expect(box.querySelector('.answer-why')?.textContent).toContain('It was paused by ann.'))
  expect(box.querySelectorAll('.answer-why li')).toHaveLength(2)
  expect(asked.find((one) => one.path.startsWith('jobs/nightly/why'))?.path).toBe('jobs/nightly/why?at=2027-03-28%2002%3A30')
})

it('who only looks has no button that acts', async () => {
  const { box, until } = await open({ schedule, 'jobs/nightly': job, runs: { items: [run()] } }, { path: ['nightly'], role: 'viewer' })
  await until(() => expect(box.querySelector('.run-list')).not.toBeNull())
  expect([...box.querySelectorAll('button')].map((one) => one.getAttribute('aria-label') ?? one.textContent)).toEqual(['More actions', 'Explain'])
})
