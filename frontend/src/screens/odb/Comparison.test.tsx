import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, ODBDifference } from '../../api/types'
import { eventually } from '../../testkit'
import { Comparison } from './Comparison'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = {
  id: 'bench', name: 'Test bench', urls: ['https://127.0.0.1:1'], fingerprint: 'sha256:00', protected: false, read_only: false,
  state: 'up', since: at, seen: at, addresses: [], signed_in_as: 'ann', role: 'admin',
}

/** Shows a difference to a role, and returns the bodies of the repair requests. */
async function show(role: string, difference: ODBDifference): Promise<unknown[]> {
  const requests: unknown[] = []
  vi.stubGlobal('fetch', (path: string, init: { body: string }) => {
    if (path.endsWith('odb/repair')) requests.push(JSON.parse(init.body))
    return Promise.resolve(Response.json({ node: 'b', tables: difference.tables, saved: '/data/replica/outvoted-1' }))
  })
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  const queries = new QueryClient()
  ends.push(() => vi.unstubAllGlobals(), () => box.remove(), () => queries.clear(), () => act(() => root.unmount()))
  await act(async () => root.render(
    <MantineProvider env="test">
      <QueryClientProvider client={queries}>
        <Comparison cluster={{ ...cluster, role }} status={{ cluster: 'plant' }} comparison={{ at, differences: [difference] }} />
      </QueryClientProvider>
    </MantineProvider>,
  ))
  return requests
}

const button = (text: string): HTMLButtonElement | undefined => [...document.querySelectorAll('button')].find((one) => one.textContent === text)

it('repairs an outvoted replica after a confirmation', async () => {
  const requests = await show('admin', { node: 'b', tables: ['odb_token'], outvoted: true })
  expect(document.body.textContent).toContain('The replica on b differs from the majority in odb_token.')
  await act(async () => button('Repair the replica on b')?.click())
  expect(requests).toEqual([])
  await act(async () => button('Repair now')?.click())
  await eventually(() => act(async () => expect(document.body.textContent).toContain('/data/replica/outvoted-1')))
  expect(requests).toEqual([{ node: 'b', cluster: 'plant' }])
})

it.each([['developer', true], ['admin', false]])('offers no repair to the role %s if outvoted is %s', async (role, outvoted) => {
  await show(role, { node: 'b', tables: ['odb_token'], outvoted })
  expect(document.body.textContent).toContain('odb_token')
  expect(button('Repair the replica on b')).toBeUndefined()
})
