import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../api/types'
import { eventually } from '../../testkit'
import { lacksSystem } from './initial'
import NewDialog from './NewDialog'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const cluster = { id: 'bench', name: 'Test bench', state: 'up', signed_in_as: 'ann', role: 'admin' } as Cluster
const type = { type: 'string', enum: ['http', 'sftp', 's3', 'smtp', 'future'], default: 'http', 'x-rank': 0 }
const kind = { name: 'outgoing', schema: { type: 'object', properties: { type } } }

const systems = () => [...document.querySelectorAll<HTMLElement>('[data-system]')]
const proposedName = () => document.querySelector<HTMLInputElement>('#new-outgoing-name')?.value

async function open(types: string[] | undefined) {
  vi.stubGlobal('fetch', (path: string) => Promise.resolve(Response.json({ items: path.endsWith('/kinds') ? [kind] : [] })))
  const root = createRoot(document.createElement('div'))
  const queries = new QueryClient()
  onTestFinished(() => {
    act(() => root.unmount())
    queries.clear()
    vi.unstubAllGlobals()
  })
  const dialog = <NewDialog cluster={cluster} kind="outgoing" types={types} owner="nightly" onCreated={() => undefined} onClose={() => undefined} />
  await act(async () => root.render(<MantineProvider><QueryClientProvider client={queries}>{dialog}</QueryClientProvider></MantineProvider>))
  await eventually(() => act(async () => expect(document.querySelector('.definition-dialog')).not.toBeNull()))
}

it('asks which of the suitable systems, and then shows its form', async () => {
  await open(['sftp', 's3'])
  expect(systems().map((one) => one.textContent)).toEqual(['SFTP', 'S3'])
  expect(proposedName()).toBeUndefined()
  await act(async () => systems()[1]?.click())
  expect(proposedName()).toBe('nightly-s3')
})

it('offers a system that only the cluster knows', async () => {
  await open(undefined)
  expect(systems().map((one) => one.dataset.system)).toEqual(['http', 'sftp', 's3', 'smtp', 'future'])
})

it('does not ask if only one system suits', async () => {
  await open(['smtp'])
  expect(proposedName()).toBe('nightly-smtp')
})

it('does not ask if the preset of an address implies the system', () => {
  const specs = [{ enabled: false }, { type: 'sql' }, { url: 'https://erp.example' }, { soap: {} }]
  expect(specs.map((spec) => lacksSystem('outgoing', spec))).toEqual([true, false, false, false])
  expect(lacksSystem('channel', {})).toBe(false)
})
