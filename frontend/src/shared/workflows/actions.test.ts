import { afterEach, expect, it, vi } from 'vitest'
import { writeJSON } from '../../api/json'
import type { Cluster, WorkflowAction, WorkflowEvent, WorkflowRun } from '../../api/types'
import { type Draft, groupsOf, offered, requestOf, verbs } from './actions'
import { type Progress, sendChunks, withoutUnavailable } from './batch'

afterEach(() => { vi.unstubAllGlobals() })

const cluster = { id: 'c', name: 'Test', signed_in_as: 'ann', role: 'operator' } as Cluster
const charge: WorkflowEvent = { kind: 'step', name: 'charge', key: 'k1', status: 'unknown' }
const run = (id: string, ...pending: WorkflowEvent[]) => ({ workflow: 'w', id, version: 7, pending, actions: [...verbs] }) as WorkflowRun

it('offers only what the role and the run allow', () => {
  const runs = [{ ...run('a'), actions: ['cancel', 'migrate'] }]
  expect(['support', 'operator', 'developer'].map((role) => offered({ ...cluster, role }, runs))).toEqual([[], ['cancel'], ['migrate', 'cancel']])
  expect(offered({ ...cluster, read_only: true }, runs)).toEqual([])
})

it('decides separately about each step, its undo and its unknown outcomes', () => {
  const groups = groupsOf('retry', [
    run('a', charge, { ...charge, name: 'ship' }), run('b', charge, { ...charge, name: 'ship', status: 'running' }),
    run('c', { ...charge, kind: 'undo' }), run('d', { ...charge, status: 'failed' }), { ...run('e', charge), workflow: 'other' }, run('f'),
  ])
  expect(groups.map((one) => one.runs.map(({ id }) => id).join(''))).toEqual(['ab', 'a', 'c', 'd', 'e', 'f'])
})

it.each<Draft>([
  { verb: 'retry' }, { verb: 'settle', json: '1' }, { verb: 'settle', happened: true }, { verb: 'settle', happened: false, reason: ' ' },
  { verb: 'signal', signal: ' ' }, { verb: 'signal', signal: 'ok', json: '{' },
])('%j is incomplete', (draft) => {
  expect(requestOf(draft, [run('a')], charge)).toBeUndefined()
})

it.each(['null', 'false', '7205759403792793601'])('settles the version that was shown with the result %s', (json) => {
  expect(writeJSON(requestOf({ verb: 'settle', happened: true, json, reason: 'typed earlier' }, [run('a')], charge)))
    .toBe(`{"result":${json},"step":"k1","runs":[{"workflow":"w","id":"a","version":7}]}`)
})

it('names the step of several runs, because their keys differ', () => {
  expect(requestOf({ verb: 'retry', acknowledged: true }, [run('a'), run('b')], charge)?.step).toBe('charge')
})

it('resumes with confirmation by default', () => {
  expect(requestOf({ verb: 'resume' }, [run('a')])?.confirm).toBe(true)
})

it('repeats only the chunk whose response was lost, with the same signal ID', async () => {
  const sent: string[] = []
  vi.stubGlobal('fetch', (_: string, init: { body: string }) => {
    const { runs, signal_id: id } = JSON.parse(init.body) as WorkflowAction
    return sent.push(`${runs[0]?.id} ${id}`) === 2 ? Promise.reject(new Error('lost')) : Promise.resolve(Response.json({ items: runs }))
  })
  const runs = Array.from({ length: 120 }, (_, i) => run(String(i)))
  let progress: Progress = { request: { runs, signal: 'ok', signal_id: 'once' }, outcomes: [] }
  const send = async () => { for await (const next of sendChunks(cluster, 'signal', progress)) progress = next }
  await expect(send()).rejects.toThrow()
  await send()
  expect(sent).toEqual(['0 once', '50 once', '50 once', '100 once'])
  expect(progress.outcomes.map(({ id }) => id)).toEqual(runs.map(({ id }) => id))
})

it('repeats the runs that were unavailable, but not those with a conflict', () => {
  const outcomes = [{ ...run('a'), changed: false, code: 'unavailable' }, { ...run('b'), changed: false, code: 'conflict' }]
  const next = withoutUnavailable({ request: { runs: [run('a'), run('b'), run('c')] }, outcomes })
  expect(next.request.runs.slice(next.outcomes.length).map(({ id }) => id)).toEqual(['a', 'c'])
})

it('approves only the wait that was shown', () => {
  const runs = requestOf({ verb: 'signal', signal: 'ok' }, [{ ...run('a'), awaits: ['ok'] }, run('b')])?.runs
  expect(runs?.map(({ version }) => version !== undefined)).toEqual([true, false])
})

it('selects an undo by its own label', () => {
  expect(requestOf({ verb: 'retry', acknowledged: true }, [run('a'), run('b')], { ...charge, kind: 'undo' })?.step).toBe('undo charge')
})

it('repairs only the version that was shown, and closes an unknown outcome only after an acknowledgment', () => {
  expect(requestOf({ verb: 'rerun' }, [run('a')])?.runs).toEqual([{ workflow: 'w', id: 'a', version: 7 }])
  expect(requestOf({ verb: 'extend' }, [run('a')])).toBeUndefined()
  expect(requestOf({ verb: 'extend', until: '2030-05-01T09:00' }, [run('a')])?.until).toBe(new Date(2030, 4, 1, 9).toISOString())
  expect([false, true].map((acknowledged) => requestOf({ verb: 'close', acknowledged }, [run('a'), run('b', charge)])?.runs.length)).toEqual([undefined, 2])
})
