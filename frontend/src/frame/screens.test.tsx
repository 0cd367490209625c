// States of several screens that the browser tests do not reach.
import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, type ReactNode, useState } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import { ApiError } from '../api/http'
import { type Path, setAt } from '../api/pointer'
import { clusterTodo } from '../api/todo'
import type { BackupSchedule, Cluster, IntegrationSummary, Kind, Rollout, TodoItem } from '../api/types'
import Accounts from '../screens/accounts/Accounts'
import { StoredFiles } from '../screens/backup/StoredFiles'
import { DefinitionScreen } from '../screens/definitions/Definition'
import { serviceInputs } from '../screens/definitions/serviceForm'
import AllRejected from '../screens/integrations/AllRejected'
import Decisions from '../screens/overview/Decisions'
import { RolloutPage } from '../screens/rollouts/RolloutPage'
import { SignIn } from '../screens/signin/SignIn'
import { ItemCard } from '../screens/todo/Card'
import { Gaps } from '../screens/todo/Gaps'
import Unsupported from '../screens/upgrade/Unsupported'
import { ResumeSchedule } from '../shared/backups/ResumeSchedule'
import { FormParts } from '../shared/form/context'
import { Fields } from '../shared/form/Fields'
import type { Field } from '../shared/form/model'
import { IntegrationStatus } from '../shared/records/IntegrationStatus'
import { ScheduleField } from '../shared/jobs/ScheduleField'
import type { Route } from '../shared/router/router'
import { Age } from '../shared/todo/Age'
import { Failed } from '../shared/ui/states'
import { eventually } from '../testkit'
import { useTargets } from './useTargets'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const cluster = { id: 'a', name: 'depot', state: 'up', signed_in_as: 'ada', role: 'admin', urls: [] as string[] } as Cluster

/** Renders a screen. `responses` are by path, or by method and path; any other request gets an empty list. */
async function open(screen: ReactNode, responses: Record<string, unknown> = {}) {
  const posted: string[] = []
  vi.stubGlobal('fetch', (input: string, init: RequestInit) => {
    const path = input.replace(/^\/api\/(clusters\/a\/)?(v1\/)?|\?.*/g, '')
    if (init.method === 'POST') posted.push(path)
    const response = responses[`${init.method} ${path}`] ?? responses[path] ?? { items: [] }
    return Promise.resolve(response instanceof Response ? response : Response.json(response))
  })
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => vi.unstubAllGlobals(), () => localStorage.clear(), () => box.remove(), () => queries.clear(), () => act(() => root.unmount()))
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={queries}>{screen}</QueryClientProvider></MantineProvider>))
  const until = (holds: () => void) => eventually(() => act(async () => holds()))
  const button = (label: string) => [...box.querySelectorAll('button')].find((one) => one.textContent === label)
  const click = async (label: string) => {
    await until(() => expect(button(label)).toBeDefined())
    await act(async () => button(label)?.click())
  }
  return { box, posted, queries, until, button, click }
}

it.each([[true, '#/c/a/upgrade'], [false, '#/c/a/manual/tasks/upgrade-hosts']])('offers the upgrade of an unsupported release (remote: %s)', async (remote, first) => {
  const { box } = await open(<Unsupported cluster={cluster} release={{ version: '1.0', next: '3.0', remote_upgrade: remote }} />)
  expect(box.textContent).toMatch(/depot runs release 1\.0.*Install 3\.0 on all nodes first.*Stop all nodes/)
  expect(box.querySelector('a')?.getAttribute('href')).toBe(first)
})

it('does not take a missing object for a missing route', async () => {
  const { box } = await open(<Failed error={new ApiError({ type: '', title: '', status: 404, code: 'not_found', detail: 'there is no such run' })} />)
  expect(box.textContent).toContain('no such run')
})

it('shows a stored promotion to a release that could neither rehearse nor verify', async () => {
  const target = { cluster: 'a', name: 'depot', wave: 1, state: 'unverified', before: 4, revision: 6, changed: true, result: 'not_verified', reason: 'older_release', rehearsal_skipped: 'older' }
  const rollout: Rollout = { id: 'r', version: 1, created: '2026-01-01T00:00:00Z', name: 'Orders', observe_seconds: 60, source: { cluster: 'test', revision: 7, keys: [] }, targets: [target] }
  const { box, button } = await open(<RolloutPage rollout={rollout} clusters={[cluster]} />)
  expect(box.textContent).toMatch(/could not rehearse changes.*could not count calls/)
  expect(button('Accept and continue')).toBeDefined()
})

it('starts a stopped cluster from the to-do list', async () => {
  const { posted, until, click } = await open(<Gaps lists={[clusterTodo({ ...cluster, state: 'down', stopped: true }, undefined)]} />)
  await click('Start')
  await until(() => expect(posted).toEqual(['local/start']))
})

it('leads from another account back to the local administrator', async () => {
  const { posted, until, click } = await open(<SignIn cluster={cluster} code="" />, { local: { cluster: 'a', available: true } })
  await click('Sign in as administrator')
  await until(() => expect(posted).toEqual(['sign-out', 'local/start']))
})

it('asks again for the first administrator of a cluster that was added with a code', async () => {
  const tabOf = async (id: string, code: string) => (await open(<SignIn cluster={{ ...cluster, id, signed_in_as: '' }} code={code} />)).box.querySelector('[aria-selected="true"]')?.textContent
  expect([await tabOf('a', 'one-time'), await tabOf('a', ''), await tabOf('b', '')]).toEqual(['First administrator', 'First administrator', 'Account'])
})

it('names the node that has the last backup', async () => {
  const schedule = { name: 'nightly', connection: 'disk', last: { file: 'nightly-1.sbx', node: 'node-1' } } as BackupSchedule
  const { box, until } = await open(<StoredFiles cluster={cluster} schedule={schedule} />, { connections: { items: [{ name: 'disk', type: 'folder' }] } })
  await until(() => expect(box.textContent).toContain('nightly-1.sbx, was stored on node node-1'))
  expect(box.textContent).not.toContain('No files yet')
})

const paused = { id: '1', kind: 'paused', reason: 'backup', subject: 'nightly', action: 'resume', role: 'admin', count: 1 } as TodoItem

it('does not urge to resume a test copy', async () => {
  const copy = { ...cluster, copy_of: 'plant' }
  const { button } = await open(<><ItemCard cluster={copy} current item={paused} start={vi.fn()} /><ResumeSchedule cluster={copy} name="nightly" onClose={vi.fn()} /></>)
  expect(button('Resume')?.dataset.variant).toBe('default')
  expect(document.querySelector('[role=dialog]')?.textContent).toContain('depot is a test copy of plant')
})

it.each([['admin', 'Resume'], ['viewer', 'Open']])('offers the %s %s on the overview', async (role, label) => {
  const { box } = await open(<Decisions todo={clusterTodo({ ...cluster, role }, { items: [paused] })} rollouts={[]} />)
  expect(box.querySelector('li a')?.textContent).toBe(label)
})

it('removes the result of a ping when the definition has changed', async () => {
  const definition = { id: '1', kind: 'redis', name: 'erp', version: 1, revision: 1, spec: {} }
  const responses = { 'definitions/redis/erp': definition, 'definitions/redis/erp/ping': { ok: false, took_ms: 1, error: 'wrong password' } }
  const { box, queries, until, click } = await open(<DefinitionScreen cluster={cluster} kind={{ name: 'redis', pings: true, schema: {} } as Kind} name="erp" tab="references" />, responses)
  await click('Test now')
  await until(() => expect(box.textContent).toContain('wrong password'))
  definition.version++
  await act(() => queries.invalidateQueries())
  await until(() => expect(box.textContent).not.toContain('wrong password'))
})

function JobForm({ start }: { start: object }): ReactNode {
  const [spec, setSpec] = useState<unknown>(start)
  const fields = ['cron', 'interval', 'at'].map((name) => ({ name, title: name, type: 'string', oneOf: 'Schedule' }) as Field)
  const change = (at: Path, value: unknown) => setSpec((now: unknown) => setAt(now, at, value) ?? {})
  return (
    <FormParts value={{ spec, stored: start, faults: new Map(), readOnly: false, names: () => [], change, editors: { '/cron': ScheduleField } }}>
      <Fields fields={fields} at={[]} /><output>{JSON.stringify(spec)}</output>
    </FormParts>
  )
}

it('shows the field of a schedule only for a custom choice, and sets one schedule at a time', async () => {
  const { box } = await open(<JobForm start={{ interval: '1d12h' }} />)
  const state = () => [box.querySelector<HTMLElement>('.field[data-pointer]')?.dataset.pointer, box.querySelector('output')?.textContent]
  const choose = async (value: string) => {
    await act(async () => box.querySelector('input')?.click())
    await act(async () => document.querySelector<HTMLElement>(`[role=option][value="${value}"]`)?.click())
    return state()
  }
  expect(state()).toEqual(['/interval', '{"interval":"1d12h"}'])
  expect(await choose('day')).toEqual([undefined, '{"cron":"30 2 * * *"}'])
  expect(await choose('cron')).toEqual(['/cron', '{"cron":"30 2 * * *"}'])
  expect(await choose('at')).toEqual(['/at', '{}'])
  expect(await choose('minutes')).toEqual([undefined, '{"interval":"5m"}'])
})

const route = { path: [], query: {} } as unknown as Route

it('lists the rejected records of a removed integration', async () => {
  const item = (subject: string) => ({ id: subject, kind: 'rejected_records', subject, service: `${subject}.run`, count: 1, records: [{ id: 'r', file: `${subject}.csv`, line: 3, reason: 'not a number' }] })
  const responses = { todo: { items: [item('pay'), item('stock')] }, integrations: { items: [{ name: 'stock', service: 'stock.run', unresolved: 0 }] } }
  const { box, until, button } = await open(<AllRejected cluster={cluster} route={route} />, responses)
  await until(() => expect(box.textContent).toContain('pay.csv'))
  expect(box.textContent).not.toMatch(/stock|No rejected records/)
  expect(button('Discard…')).toBeDefined()
})

it('does not call an integration healthy while its input is retried', async () => {
  const of = { name: 'pay', service: 'pay.run', state: 'active', unresolved: 0, last: { state: 'running' } } as IntegrationSummary
  const { box, until } = await open(<p><IntegrationStatus cluster={cluster} of={of} /></p>, { messages: { items: [{ state: 'retrying' }] } })
  await until(() => expect(box.querySelector('p')?.textContent).toBe('Retrying'))
})

it('offers an integration in the palette', async () => {
  const Targets = () => <p>{useTargets([cluster], cluster).far.map(({ title, hint, to }) => `${title}, ${hint}, ${to}`)}</p>
  const { box, until } = await open(<Targets />, { integrations: { items: [{ name: 'pay' }] } })
  await until(() => expect(box.querySelector('p')?.textContent).toBe('pay, Integration · depot, #/c/a/integrations/pay'))
})

it('shows a duplicate account name at its field', async () => {
  const conflict = Response.json({ code: 'conflict', title: 'Conflict', detail: 'create account vera: the name is already in use' }, { status: 409 })
  const { until, click } = await open(<Accounts cluster={cluster} route={route} />, { 'POST accounts': conflict })
  await click('New account')
  await act(async () => document.querySelector('[role=dialog] form')?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true })))
  await until(() => expect(document.querySelector('[role=dialog] .mantine-TextInput-error')?.textContent).toContain('already in use'))
  expect(document.querySelector('[role=dialog] .box.bad')).toBeNull()
})

it('shows the version of a service without an input', async () => {
  const spec = { hash: 'ab'.repeat(32) }
  const form = { spec, stored: spec, faults: new Map(), readOnly: false, names: () => [], change: vi.fn(), inputs: serviceInputs }
  const { box } = await open(<FormParts value={form}><Fields fields={[{ name: 'hash', title: 'Version', type: 'string', required: true } as Field]} at={[]} /></FormParts>)
  expect([box.querySelector('output')?.textContent, box.querySelector('input')]).toEqual(['abababababab', null])
})

it.each([[2, true], [29 * 24, false]])('highlights a deadline in %i hours: %s', async (hours, urgent) => {
  const { box } = await open(<Age due={new Date(Date.now() + hours * 3_600_000).toISOString()} />)
  expect(box.querySelector('.warn-text') !== null).toBe(urgent)
})
