import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import type { Backend, Balancer, Cluster, Node } from '../../api/types'
import BalancerScreen from './Balancer'
import { eventually } from '../../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = {
  id: 'bench', name: 'Test bench', urls: ['https://127.0.0.1:1'], fingerprint: 'sha256:00', protected: false, read_only: false,
  state: 'up', since: at, seen: at, addresses: [], signed_in_as: 'ann', role: 'operator',
}
const backend = (name: string, change: Partial<Backend> = {}): Backend => ({
  name, state: 'up', since: at, weight: 100, in_flight: 0, requests: 0, per_second: 0, errors: 0, retries: 0, ejections: 0, p50_ms: 0, p95_ms: 0, p99_ms: 0, ...change,
})

/** Opens the screen for a role, and answers with it and with what it asked for. */
async function open(role: string, balancer: Partial<Balancer>, nodes: Partial<Node>[] = []) {
  const asked: string[] = []
  vi.stubGlobal('fetch', (input: string) => {
    const path = input.replace(/^.*\/v1\//, '')
    asked.push(path)
    const coverage = { nodes: 1, of: 1, missing: [] }
    return Promise.resolve(Response.json(path === 'balancer' ? { nodes: [], views: [], queued: 0, refused: {}, coverage, ...balancer } : { items: path === 'nodes' ? nodes : [], count: 0, coverage }))
  })
  ends.push(() => vi.unstubAllGlobals())
  const box = document.createElement('div')
  document.body.append(box)
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => act(() => root.unmount()), () => queries.clear(), () => box.remove())
  await act(async () => root.render(
    <MantineProvider env="test"><QueryClientProvider client={queries}><BalancerScreen cluster={{ ...cluster, role }} route={{ path: ['c', 'bench', 'balancer'], query: {} }} /></QueryClientProvider></MantineProvider>,
  ))
  await eventually(() => act(async () => expect(box.querySelector('.backends, .blank h2')).not.toBeNull()))
  return { box, asked }
}

it('says why a node gets less, what was refused and who does not answer', async () => {
  const { box } = await open('operator', {
    nodes: [backend('a'), backend('b', { state: 'draining', why: '<b>bold</b> word', errors: 3 })],
    queued: 2, refused: { busy: 7 }, coverage: { nodes: 2, of: 3, missing: ['c'] },
  })
  const row = box.querySelector('[data-backend="b"]')
  expect(row?.nextElementSibling?.querySelector('details')?.textContent).toBe('Details<b>bold</b> word')
  expect(row?.textContent).toContain('Draining')
  expect(box.textContent).toContain('c is not responding')
  expect(box.textContent).toContain('2 requests are queued')
  expect(box.textContent).toContain('busy 7')
})

it('shows requests to operators alone, and asks for them for nobody else', async () => {
  const operator = await open('operator', { nodes: [backend('a')] })
  expect(operator.box.querySelector('.requests')).not.toBeNull()
  expect(operator.asked).toContain('balancer/running')
  const viewer = await open('viewer', { nodes: [backend('a')] })
  expect(viewer.box.querySelector('.requests')).toBeNull()
  expect(viewer.asked.filter((path) => path.startsWith('balancer/'))).toEqual([])
})

it('says that there are no nodes', async () => {
  const { box } = await open('viewer', {})
  expect(box.textContent).toContain('No nodes found')
})

it('calls an idle node drained, as its banner does', async () => {
  const node = { id: 'b', name: 'b', state: 'up', started: at, rotation: 'draining', drained: true, in_flight: 0, work: { count: 0, items: [] } } as Partial<Node>
  const { box } = await open('viewer', { nodes: [backend('b', { state: 'draining', why: 'an administrator drained it' })] }, [node])
  await eventually(() => act(async () => expect(box.querySelector('[data-backend="b"]')?.textContent).toContain('Drained')))
  expect(box.querySelector('.reason')).toBeNull()
})
