import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, IntegrationRejectedRecord } from '../../api/types'
import { eventually, typeInto } from '../../testkit'
import { CorrectRecord } from './CorrectRecord'

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true })

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = { id: 'ward', name: 'Ward', urls: [], fingerprint: '', protected: false, read_only: false, state: 'up', since: at, addresses: [], role: 'operator' }
const record: IntegrationRejectedRecord = {
  id: 'r1', run: 'u1', at, line: 5, count: 1, stage: 'source', reason: 'item: required', cause: { code: 'value_required', params: { field: 'item' } },
}

it.each([[1, false], [2, true]])('after %d attempts, the reason belongs to other values: %s', async (attempt, isEarlier) => {
  const item = { id: 'r1', outcome: 'waiting', message: { attempt }, editable: { type: 'application/json', text: '{"item":"A-4"}' } }
  vi.stubGlobal('fetch', (_: string, init?: RequestInit) => Promise.resolve(Response.json({ items: init?.body ? [item] : [] })))
  const root = createRoot(document.body.appendChild(document.createElement('div')))
  onTestFinished(() => {
    act(() => root.unmount())
    vi.unstubAllGlobals()
  })
  const dialog = <CorrectRecord cluster={cluster} of={record} onClose={() => undefined} />
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={new QueryClient()}>{dialog}</QueryClientProvider></MantineProvider>))
  await eventually(() => act(async () => expect(document.querySelector('input')?.value).toBe('A-4')))
  expect(document.body.textContent.includes('The fields show the original values')).toBe(isEarlier)
  expect(document.querySelector('input')?.getAttribute('aria-invalid') === 'true').toBe(!isEarlier)
  act(() => typeInto(document.querySelector('input'), 'A-5'))
  expect(document.querySelector('input')?.getAttribute('aria-invalid')).not.toBe('true')
})
