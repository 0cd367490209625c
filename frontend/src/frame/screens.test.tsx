// States of several screens that the browser tests do not reach.
import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, type ReactNode, useState } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import { type Path, setAt } from '../api/pointer'
import { clusterTodo } from '../api/todo'
import type { BackupSchedule, Cluster, Kind, TodoItem } from '../api/types'
import { StoredFiles } from '../screens/backup/StoredFiles'
import { DefinitionScreen } from '../screens/definitions/Definition'
import Decisions from '../screens/overview/Decisions'
import { SignIn } from '../screens/signin/SignIn'
import { ItemCard } from '../screens/todo/Card'
import { Gaps } from '../screens/todo/Gaps'
import { ResumeSchedule } from '../shared/backups/ResumeSchedule'
import { FormParts } from '../shared/form/context'
import { Fields } from '../shared/form/Fields'
import type { Field } from '../shared/form/model'
import { ScheduleField } from '../shared/jobs/ScheduleField'
import { eventually } from '../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const cluster = { id: 'a', name: 'depot', state: 'up', signed_in_as: 'ada', role: 'admin', urls: [] as string[] } as Cluster

/** Renders a screen. `responses` are by path; any other request gets an empty list. */
async function open(screen: ReactNode, responses: Record<string, unknown> = {}) {
  const posted: string[] = []
  vi.stubGlobal('fetch', (input: string, init: RequestInit) => {
    const path = input.replace(/^\/api\/(clusters\/a\/)?(v1\/)?|\?.*/g, '')
    if (init.method === 'POST') posted.push(path)
    return Promise.resolve(Response.json(responses[path] ?? { items: [] }))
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
  await click('Ping now')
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
