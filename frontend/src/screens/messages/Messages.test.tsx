import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, Message, Trace } from '../../api/types'
import { parseHash } from '../../shared/router/router'
import MessagesScreen from './Messages'
import { eventually } from '../../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = {
  id: 'bench', name: 'Test bench', urls: ['https://127.0.0.1:1'], fingerprint: 'sha256:00', protected: false, read_only: false,
  state: 'up', since: at, seen: at, addresses: [], signed_in_as: 'ann', role: 'operator',
}
const coverage = { nodes: 1, of: 1, missing: [] }
const message: Message = { id: 'm1', cid: 'cid-0001', at, node: 'a', transport: 'http', channel: 'orders', service: 'orders.create', version: 'f00d', outcome: 'failed', status: 500, took_ms: 12, error: '<b>no</b> shelf', place: 'orders.ts:42', method: 'POST', path: '/orders', input: true }

/** Opens the screen at an address of its own; paths that are not answered are unknown to the cluster. */
async function open(address: string, answers: Record<string, unknown>, role = 'operator') {
  const asked: string[] = []
  const posted: unknown[] = []
  vi.stubGlobal('fetch', (input: string, init?: RequestInit) => {
    if (typeof init?.body === 'string') posted.push(JSON.parse(init.body))
    const path = input.replace(/^.*\/v1\//, '')
    asked.push(path)
    const found = answers[path] ?? answers[path.split('?')[0] ?? '']
    if (found instanceof Promise) return found.then((late) => Response.json(late))
    if (found) return Promise.resolve(Response.json(found))
    return Promise.resolve(/^(messages|trace)/.test(path) ? Response.json({ code: 'not_found', detail: 'unknown admin API path; see /api/v1/openapi.json for the available routes' }, { status: 404 }) : Response.json({ items: [] }))
  })
  ends.push(() => vi.unstubAllGlobals())
  const box = document.createElement('div')
  document.body.append(box)
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => act(() => root.unmount()), () => queries.clear(), () => box.remove())
  await act(async () => root.render(
    <MantineProvider env="test"><QueryClientProvider client={queries}><MessagesScreen cluster={{ ...cluster, role }} route={parseHash('#/c/bench/messages' + address)} /></QueryClientProvider></MantineProvider>,
  ))
  const until = (text: string) => eventually(() => act(async () => expect(document.body.textContent).toContain(text)))
  const button = (text: string) => [...document.querySelectorAll('button')].find((one) => one.textContent === text)
  return { box, asked, posted, until, button }
}

it('asks for what the address says', async () => {
  const { asked, until } = await open('?outcome=failed,slow&channel=orders', { messages: { items: [], coverage: { ...coverage, missing: ['b'] } } })
  await until('No matching messages')
  await until('b is not responding')
  expect(asked).toContain('messages?channel=orders&outcome=failed&outcome=slow&limit=200')
})

it('continues a search whose time has run out, and shows how far it has come', async () => {
  let respond = (_page: unknown) => {}
  const { until, box } = await open('?channel=orders', {
    messages: { items: [], next: 'p1', reached: at, coverage },
    'messages?channel=orders&limit=1000&after=p1': { items: [], next: 'p2', reached: at, coverage },
    'messages?channel=orders&limit=1000&after=p2': new Promise((resolve) => { respond = resolve }),
  })
  await until('Searching… reached')
  respond({ items: [], coverage })
  await until('No matching messages')
  expect(box.textContent).not.toContain('Searching…')
})

it('names the logs that are gone', async () => {
  const gone = [{ node: 'c', until: '2026-01-02T03:04:05Z', reason: 'removed' }]
  const { box, until } = await open('', { messages: { items: [], coverage: { ...coverage, gone } } })
  await until('Not searched: messages on node c before')
  expect(box.textContent).toContain('(node removed)')
})

it('shows the general message for a route that the cluster lacks', async () => {
  const { box, until } = await open('', {})
  await until("This cluster's release does not support this feature")
  expect(box.querySelector('.box.bad')).toBeNull()
})

it('tells the cause with its line of source, and reads content only when asked', async () => {
  const trace: Trace = { cid: message.cid, messages: [message], coverage, spans: [{ id: '1', message: 'm1', node: 'a', kind: 'service', name: 'stock.reserve', version: 'beef', start: at, took_ms: 9, error: '<b>no</b> shelf', place: 'stock.ts:7' }] }
  const { box, asked, until } = await open('/cid-0001', { 'trace/cid-0001': trace })
  await until('<b>no</b> shelf')
  const link = box.querySelector<HTMLAnchorElement>('.box.bad a.mono')
  expect(parseHash(link?.getAttribute('href') ?? '')).toEqual({ path: ['c', 'bench', 'services', 'stock.reserve'], query: { tab: 'source', file: 'stock.ts', line: '7', hash: 'beef', cid: 'cid-0001' } })
  expect(asked.some((path) => path.includes('content'))).toBe(false)
})

it('offers to send again only to those who may', async () => {
  const trace: Trace = { cid: message.cid, messages: [message], coverage, spans: [] }
  const operator = await open('/cid-0001', { 'trace/cid-0001': trace })
  await operator.until('Resend…')
  const viewer = await open('/cid-0001', { 'trace/cid-0001': { ...trace, messages: [{ ...message, error: 'for the viewer', state: 'failed' }] } }, 'viewer')
  await viewer.until('for the viewer')
  expect(viewer.box.textContent).not.toContain('Discard')
  expect(viewer.box.textContent).not.toContain('Resend')
})

it('links the resend of a resolved message, and repeats it only after a confirmation', async () => {
  const resolved: Message = { ...message, state: 'resolved', resolved: true, resolution: { how: 'resent', by: 'ann', at, cid: 'cid-0002' } }
  const plan = { items: [{ id: 'm1', outcome: 'waiting', resolved: true }], coverage }
  const { box, until, button } = await open('/cid-0001', { 'trace/cid-0001': { cid: message.cid, messages: [resolved], coverage, spans: [] }, 'messages/resend': plan })
  await until('Resolved: resent by ann')
  expect(box.querySelector('.resolution a')?.getAttribute('href')).toContain('cid-0002')
  expect(button('Discard…')).toBeUndefined()
  await act(async () => button('Resend…')?.click())
  await until('1 message has already succeeded or been discarded')
  expect(button('Resend')?.disabled).toBe(true)
  await act(async () => document.querySelector<HTMLInputElement>('.box.warn input')?.click())
  expect(button('Resend')?.disabled).toBe(false)
})

it('reports why a discard was skipped', async () => {
  const { posted, until, button } = await open('/cid-0001', {
    'trace/cid-0001': { cid: message.cid, messages: [{ ...message, state: 'failed' }], coverage, spans: [] },
    'messages/discard': { items: [{ id: 'm1', outcome: 'skipped', error: 'node b did not answer' }], coverage },
  })
  await until('Discard…')
  await act(async () => button('Discard…')?.click())
  await act(async () => button('Discard')?.click())
  await until('node b did not answer')
  expect(posted).toEqual([{ ids: ['m1'] }])
})

it.each([['Discard', 'discarded'], ['Resend', 'waiting']])('%s of a group omits failures after the newest one shown', async (action, outcome) => {
  const group = { cause: 'c1', pattern: '', count: 1, first: at, last: '2026-01-02T03:04:05.123456Z', sample: message }
  const result = { items: [{ id: 'm1', outcome }], coverage }
  const { posted, until, button } = await open('?view=groups', { 'messages/groups': { items: [group], total: 1, coverage }, [`messages/${action.toLowerCase()}`]: result })
  await until(`${action}…`)
  await act(async () => button(`${action}…`)?.click())
  await eventually(() => act(async () => expect(button(action)?.disabled).toBe(false)))
  result.items = [{ id: 'm1', outcome: 'skipped' }]
  posted.length = 0
  await act(async () => button(action)?.click())
  await eventually(() => expect(posted).toMatchObject([{ query: { cause: 'c1', to: '2026-01-02T03:04:05.124Z' } }]))
})
