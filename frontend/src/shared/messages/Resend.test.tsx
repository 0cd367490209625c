import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, Resend } from '../../api/types'
import { eventually } from '../../testkit'
import { ResendDialog } from './Resend'

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true })

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = {
  id: 'ward', name: 'Ward', urls: [], fingerprint: '', protected: false, read_only: false, state: 'up', since: at, addresses: [], role: 'operator',
}

it.each([
  ['was already', { delivered: at }, 'An identical message was already delivered'],
  ['may have been', {}, '1 message may already have been delivered'],
])('omits a message that %s delivered unless the user confirms it', async (_name, known, text) => {
  const sent: Resend[] = []
  const items = [{ id: 'new', outcome: 'waiting', message: { at, path: '/ship', keys: [{ name: 'order', value: 'S1' }] } }, { id: 'old', outcome: 'waiting', ...known, may_repeat: true, warning: 'in English' }]
  vi.stubGlobal('fetch', (_: string, init?: RequestInit) => {
    if (typeof init?.body !== 'string') return Promise.resolve(Response.json({ items: [] }))
    const body = JSON.parse(init.body) as Resend
    if (!body.dry_run) sent.push(body)
    return Promise.resolve(Response.json({ items: body.dry_run ? items : [], coverage: { nodes: 1, of: 1, missing: [] } }))
  })
  const root = createRoot(document.body.appendChild(document.createElement('div')))
  onTestFinished(() => {
    act(() => root.unmount())
    vi.unstubAllGlobals()
  })
  const dialog = <ResendDialog cluster={cluster} ids={['new', 'old']} onClose={() => undefined} />
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={new QueryClient()}>{dialog}</QueryClientProvider></MantineProvider>))
  await eventually(() => act(async () => expect(document.body.textContent).toContain(text)))
  expect(document.body.textContent).toContain('Resend anyway')
  expect(document.body.textContent).toContain('order=S1')
  await act(async () => [...document.querySelectorAll('button')].find((one) => one.textContent === 'Resend')?.click())
  await eventually(() => act(async () => expect(sent.map((one) => one.ids)).toEqual([['new']])))
})

/** Renders the dialog for a cluster that responds to each resend with `respond`, and starts the resend. */
async function startResend(respond: (body: Resend) => Response): Promise<void> {
  vi.stubGlobal('fetch', (_: string, init?: RequestInit) => Promise.resolve(typeof init?.body === 'string' ? respond(JSON.parse(init.body) as Resend) : Response.json({ items: [] })))
  const root = createRoot(document.body.appendChild(document.createElement('div')))
  onTestFinished(() => {
    act(() => root.unmount())
    vi.unstubAllGlobals()
  })
  const dialog = <ResendDialog cluster={cluster} ids={['record', 'file']} onClose={() => undefined} />
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={new QueryClient()}>{dialog}</QueryClientProvider></MantineProvider>))
  await shows('2 messages will be sent')
  await click('Resend')
}

const shows = (text: string) => eventually(() => act(async () => expect(document.body.textContent).toContain(text)))
const click = (label: string) => act(async () => [...document.querySelectorAll('button')].find((one) => one.textContent === label)?.click())
const results = (body: Resend, outcomeOf: (id: string) => object): Response =>
  Response.json({ items: body.ids?.map((id) => ({ id, ...(body.dry_run ? { outcome: 'waiting' } : outcomeOf(id)) })), coverage: { nodes: 1, of: 1, missing: [] } })

it('holds outdated records back until the user sends them anyway', async () => {
  const sent: Resend[] = []
  await startResend((body) => {
    if (!body.dry_run) sent.push(body)
    return results(body, (id) => (id === 'file' && !body.overwrite_newer ? { outcome: 'refused', held: true, outdated: 3 } : { outcome: 'done' }))
  })
  await shows('3 records were held back, because later input has written or removed their keys.')
  await click('Send anyway')
  await shows('1 of 1 message done.')
  expect(sent.map(({ ids, overwrite_newer }) => [ids, overwrite_newer])).toEqual([[['record', 'file'], undefined], [['file'], true]])
  expect(sent[0]?.key).not.toBe(sent[1]?.key)
})

it('overwrites newer values on the previous release, which rejects the field for that', async () => {
  const problem = { status: 422, code: 'invalid', title: 'Invalid', errors: [{ pointer: '/overwrite_newer', message: 'unknown field' }] }
  await startResend((body) => {
    if (body.overwrite_newer) return Response.json(problem, { status: 422 })
    const result = body.skip_outdated ? { outcome: body.dry_run ? 'waiting' : 'skipped', held: true, restored: true } : { outcome: 'done' }
    return Response.json({ items: body.ids?.map((id) => ({ id, ...result })), coverage: { nodes: 1, of: 1, missing: [] } })
  })
  await shows('2 messages were held back')
  await click('Send anyway')
  await shows('2 of 2 messages done.')
})

it('sends messages from before a restore anyway', async () => {
  const held = { held: true, restored: true }
  await startResend((body) => {
    const result = body.overwrite_newer ? { outcome: 'done' } : { outcome: body.dry_run ? 'waiting' : 'skipped', ...held }
    return Response.json({ items: body.ids?.map((id) => ({ id, ...result })), coverage: { nodes: 1, of: 1, missing: [] } })
  })
  await shows('2 messages were held back')
  await click('Send anyway')
  await shows('2 of 2 messages done.')
})

it('does not answer the question about newer values with the same double click', async () => {
  let decisions = 0
  await startResend((body) => {
    if (body.overwrite_newer) decisions++
    return results(body, () => ({ outcome: 'refused', held: true, ...(body.overwrite_newer ? { outdated: 1 } : { restored: true }) }))
  })
  await shows('2 messages were held back')
  await click('Send anyway')
  await shows('Sending overwrites the newer values.')
  const button = [...document.querySelectorAll('button')].find((one) => one.textContent === 'Send anyway')!
  await act(() => Promise.resolve(button.dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 2 }))))
  await shows('Sending overwrites the newer values.')
  expect(decisions).toBe(1)
})
