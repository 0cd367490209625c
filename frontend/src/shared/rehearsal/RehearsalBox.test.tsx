import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, Rehearsal, RehearsalRequest } from '../../api/types'
import { eventually } from '../../testkit'
import { RehearsalBox } from './RehearsalBox'
import { useRehearsal } from './useRehearsal'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const north = { id: 'north', name: 'North', state: 'up', signed_in_as: 'ann', role: 'developer' } as Cluster
const proposal = { packages: [{ name: 'orders', files: {} }] }
const base: Rehearsal = { id: 'r1', state: 'finished', started_by: 'ann', started: '', revision: 4, total: 0, equal: 0, different: 0, rejected: 0, not_rehearsed: 0, up_to_first_write: 0 }

function Screen({ cluster, request }: { cluster: Cluster; request: RehearsalRequest }) {
  return <RehearsalBox cluster={cluster} of={useRehearsal(cluster, request)} />
}

/** Shows a rehearsal on a cluster that responds with a result, or with a status. */
async function show(response: Partial<Rehearsal> | number, cluster = north) {
  const writes: { path: string; body: unknown }[] = []
  vi.stubGlobal('fetch', (url: string, { method, body = 'null' }: { method: string; body?: string }) => {
    const path = url.replace(/^.*\/v1/, '')
    if (method !== 'GET') writes.push({ path, body: JSON.parse(body) })
    if (path.startsWith('/definitions/channel/')) return Promise.resolve(Response.json({ version: 3, spec: { path: '/orders', messages: { redact: ['iban'] } } }))
    if (!path.startsWith('/rehearsals')) return Promise.resolve(Response.json({ items: [] }))
    return Promise.resolve(typeof response === 'number' ? Response.json({ code: response === 403 ? 'forbidden' : 'rejected', detail: 'the node is busy' }, { status: response }) : Response.json({ ...base, ...response }))
  })
  const element = document.createElement('div')
  const root = createRoot(element)
  const queries = new QueryClient()
  const render = (on: Cluster | undefined, request: RehearsalRequest = proposal) =>
    act(async () => root.render(<MantineProvider><QueryClientProvider client={queries}>{on && <Screen cluster={on} request={request} />}</QueryClientProvider></MantineProvider>))
  const count = (path: string) => writes.filter((one) => one.path === path).length
  onTestFinished(async () => {
    act(() => root.unmount())
    // The last cancellation must still reach the stub.
    if (typeof response !== 'number' && response.state === 'running') await eventually(() => expect(count('/rehearsals/r1/cancel')).toBe(count('/rehearsals')))
    queries.clear()
    vi.unstubAllGlobals()
  })
  await render(cluster)
  const box = () => element.querySelector<HTMLElement>('.rehearsal')
  const settled = (check: () => void) => eventually(async () => {
    await act(async () => undefined)
    check()
  })
  return {
    writes, render, box, settled,
    says: (text: string) => settled(() => expect(box()?.textContent).toContain(text)),
    click: (text: string) => act(async () => [...element.querySelectorAll('button')].find((one) => one.textContent === text)?.click()),
  }
}

it('shows the counts, and each difference with its example as text', async () => {
  const example = { sample: 'c1', before: '1.25', after: '<b>1.3</b>' }
  const { says, box } = await show({ verdict: 'different', total: 200, equal: 188, different: 9, rejected: 3, differences: [{ source: 'orders', target: 'erp', field: 'price', kind: 'changed', count: 9, example }] })
  await says('200 messages: 188 equal, 9 different, 3 now rejected')
  expect([...box()?.querySelectorAll('caption, td') ?? []].map((one) => one.textContent)).toEqual(['orders → erp', 'price', 'Changed in 9 messages', '"1.25"', '"<b>1.3</b>"', 'Example from c1'])
})

it.each<[string, Partial<Rehearsal> | number, string, string]>([
  ['equal', { verdict: 'equal', total: 2, equal: 2, up_to_first_write: 2 }, 'equal up to their first write', 'ok'],
  ['partial', { verdict: 'partial', total: 2, equal: 2, omissions: [{ reason: 'later', text: 'a later reason', count: 0 }] }, 'a later reason', 'warning'],
  ['without samples', { verdict: 'not_rehearsed', omissions: [{ source: 'orders', reason: 'no_samples', text: '', count: 0 }] }, 'There are no samples yet', 'warning'],
  ['an unknown verdict', { verdict: 'later', total: 1, equal: 1 }, 'Not rehearsed', 'warning'],
  ['cut short', { verdict: 'equal', incomplete: true, total: 1, equal: 1 }, 'Incomplete', 'warning'],
  ['canceled by an admin', { state: 'canceled', verdict: 'equal', total: 2, equal: 1 }, 'Canceled', 'warning'],
  ['no content permission', 403, 'requires the role', 'warning'],
  ['an error', 503, 'the node is busy', 'warning'],
])('only a complete rehearsal looks like a pass: %s', async (_, response, text, tone) => {
  const { says, box } = await show(response)
  await says(text)
  expect(box()?.dataset.tone).toBe(tone)
})

it('sends nothing for a user without the role', async () => {
  const { says, writes } = await show({}, { ...north, role: 'operator' })
  await says('You can continue without a rehearsal.')
  expect(writes).toEqual([])
})

it('reads from partners only after the user has allowed it', async () => {
  const { says, click, writes } = await show({ verdict: 'not_rehearsed', total: 1, not_rehearsed: 1, omissions: [{ reason: 'reads_off', text: '', count: 1 }] })
  await says('Rehearse with reads')
  await click('Rehearse with reads')
  expect(writes.map((one) => one.body)).toEqual([{ ...proposal, without_reads: true }, { ...proposal, without_reads: false }])
})

it('enables samples without changing other settings, and rehearses again', async () => {
  const { says, click, writes, settled } = await show({ verdict: 'not_rehearsed', omissions: [{ source: 'orders', reason: 'samples_off', text: '', count: 0 }] })
  await says('each node of North stores')
  await click('Retain samples of orders')
  await settled(() => expect(writes.map((one) => one.path)).toEqual(['/rehearsals', '/definitions/channel/orders', '/rehearsals']))
  expect(writes[1]?.body).toMatchObject({ spec: { path: '/orders', messages: { redact: ['iban'], samples: 200 } } })
})

it('enables the samples of many channels with one click', async () => {
  const names = Array.from({ length: 20 }, (_, i) => `orders${i}`)
  const { says, click, writes, settled } = await show({ verdict: 'not_rehearsed', omissions: names.map((source) => ({ source, reason: 'samples_off', text: '', count: 0 })) })
  await says('each node of North stores')
  await click('Retain samples of all 20 channels')
  await settled(() => expect(writes.map((one) => one.path)).toEqual(['/rehearsals', ...names.map((name) => `/definitions/channel/${name}`), '/rehearsals']))
})

it.each(['Cancel', 'leaving', 'another proposal'])('%s cancels a running rehearsal', async (how) => {
  const { says, click, render, writes, settled } = await show({ state: 'running', total: 200, equal: 50 })
  await says('50 of 200 messages')
  await (how === 'Cancel' ? click('Cancel rehearsal') : render(how === 'leaving' ? undefined : north, { packages: [] }))
  await settled(() => expect(writes.map((one) => one.path)).toContain('/rehearsals/r1/cancel'))
})

it('drops the result when the cluster has a later revision', async () => {
  const { says, render, box } = await show({ verdict: 'equal', total: 1, equal: 1 })
  await says('No differences')
  await render({ ...north, status: { status: { revision: 5 } } } as Cluster)
  await says('Outdated')
  expect(box()?.textContent).not.toContain('equal')
})
