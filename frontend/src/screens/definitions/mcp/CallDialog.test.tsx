import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../../api/types'
import { decoded } from '../../../shared/send/message'
import { eventually } from '../../../testkit'
import { CallDialog } from './CallDialog'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const cluster = { id: 'shop', name: 'Shop', environment: 'production', state: 'up', signed_in_as: 'ann', role: 'operator' } as Cluster
const tool = { name: 'pay', service: 'pay', input: { type: 'object', required: ['request_id'], properties: { note: { type: 'string' }, request_id: { type: 'string' } } } }

const primary = () => document.querySelector<HTMLButtonElement>('[role=dialog] button[type=submit]')

/** Opens the dialog, and returns the request IDs that it sends. */
async function open(respond: () => Response): Promise<string[]> {
  const ids: string[] = []
  vi.stubGlobal('fetch', (_: string, init: RequestInit) => {
    const { content } = JSON.parse(init.body as string) as { content: string }
    ids.push((JSON.parse(decoded(content)) as { request_id: string }).request_id)
    return Promise.resolve(respond())
  })
  const queries = new QueryClient()
  queries.setQueryData(['send-destination', 'shop', 'agents'], { spec: {}, security: [] })
  const root = createRoot(document.createElement('div'))
  onTestFinished(() => {
    act(() => root.unmount())
    vi.unstubAllGlobals()
  })
  await act(async () => root.render(
    <MantineProvider>
      <QueryClientProvider client={queries}>
        <CallDialog cluster={cluster} channel="agents" tool={tool} credential={undefined} onCredential={() => undefined} onClose={() => undefined} />
      </QueryClientProvider>
    </MantineProvider>,
  ))
  return ids
}

/** Clicks the primary button, and waits until the call has ended with this text. */
async function call(text: string): Promise<void> {
  await act(async () => primary()?.click())
  await eventually(async () => {
    await act(async () => undefined)
    expect(document.querySelector('.send')?.textContent).toContain(text)
    expect(primary()?.disabled).toBe(false)
  })
}

const result = () => Response.json({ status: 200, tool: { text: 'paid' } })

it.each([
  ['a result', result, 'paid', 'Repeat with the same request_id'],
  ['a lost response', () => Response.json({}, { status: 502 }), 'status 502', 'Repeat with the same request_id'],
  ['a rejected credential', () => Response.json({ status: 401 }), 'missing or wrong', 'Call'],
])('a second click after %s reuses the request_id', async (_, respond, text, label) => {
  const ids = await open(respond)
  expect(document.querySelector('.send [role=alert]')?.textContent).toContain('production cluster')
  expect(document.querySelector('.send')?.textContent).toContain('It can change data')
  await call(text)
  expect(primary()?.textContent).toBe(label)
  await call(text)
  await eventually(() => expect(ids).toEqual([ids[0], ids[0]]))
})

it('edited arguments get a new request_id, and the button says so', async () => {
  const ids = await open(result)
  await call('paid')
  const note = document.getElementById('f/note')
  await act(async () => {
    Reflect.set(HTMLInputElement.prototype, 'value', 'other', note)
    note?.dispatchEvent(new Event('input', { bubbles: true }))
  })
  expect(primary()?.textContent).toBe('Call with a new request_id')
  await call('Repeating it')
  expect(new Set(ids).size).toBe(2)
})
