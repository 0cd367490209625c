import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../api/types'
import { eventually } from '../../testkit'
import { KnownSecret } from './knownSecret'
import { ofBase64 } from './message'
import SendDialog from './SendDialog'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const cluster = { id: 'bench', name: 'Test bench', state: 'up', signed_in_as: 'ann', role: 'operator' } as Cluster

it.each([['orders-key', 's3cret'], ['another-key', undefined]])('sends the known secret of %s only to a channel that uses it', async (name, header) => {
  const sent: { headers: Record<string, string> }[] = []
  vi.stubGlobal('fetch', (_: string, init: RequestInit) => {
    if (typeof init.body === 'string') sent.push(JSON.parse(init.body) as (typeof sent)[number])
    return new Promise(() => undefined)
  })
  const queries = new QueryClient()
  const security = [{ name: 'old', type: 'basic' }, { name: 'orders-key', type: 'apikey' }]
  queries.setQueryData(['send-destination', 'bench', 'orders'], { spec: { path: '/orders', method: 'POST' }, security })
  const root = createRoot(document.createElement('div'))
  onTestFinished(() => {
    act(() => root.unmount())
    vi.unstubAllGlobals()
  })
  await act(async () => root.render(
    <MantineProvider>
      <QueryClientProvider client={queries}>
        <KnownSecret value={{ name, secret: 's3cret' }}><SendDialog cluster={cluster} channel="orders" attachment={ofBase64('a.json', 'e30=')} onClose={() => undefined} /></KnownSecret>
      </QueryClientProvider>
    </MantineProvider>,
  ))
  await act(async () => document.querySelector<HTMLElement>('[role=dialog] button[type=submit]')?.click())
  await eventually(() => expect(sent).toHaveLength(1))
  expect(sent[0]?.headers).toEqual({ 'Content-Type': 'application/json', 'X-API-Key': header })
})
