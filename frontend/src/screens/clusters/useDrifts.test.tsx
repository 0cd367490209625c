import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { tell } from '../../api/live'
import type { Cluster } from '../../api/types'
import { write } from '../../shared/ui/store'
import { useDrifts } from './useDrifts'

const clusters = Array.from({ length: 50 }, (_, i) => ({ id: `c${i}`, state: i === 48 ? 'down' : 'up', signed_in_as: i === 49 ? '' : 'ada' }) as Cluster)

function Known() {
  return [...useDrifts(clusters).values()].filter((one) => !one.stale).length
}

it('queries each reachable cluster once, past those that hang, and again only after its events', async () => {
  const queried: string[] = []
  vi.useFakeTimers()
  vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', true)
  vi.stubGlobal('fetch', (url: string) => (queried.push(url) <= 3 ? new Promise(() => undefined) : Promise.resolve(Response.json({ promotions: [], items: [] }))))
  const [queries, box] = [new QueryClient(), document.createElement('div')]
  const root = createRoot(box)
  onTestFinished(() => {
    act(() => root.unmount())
    queries.clear()
    write('drift', undefined)
    vi.useRealTimers()
    vi.unstubAllGlobals()
  })
  const pass = (ms: number) => act(() => vi.advanceTimersByTimeAsync(ms))
  act(() => root.render(<QueryClientProvider client={queries}><Known /></QueryClientProvider>))
  await pass(1000)
  expect(queried).toHaveLength(3)
  await pass(5 * 60_000)
  expect([queried.length, box.textContent]).toEqual([48, '45'])
  tell(queries, { cursor: '', changes: [{ type: 'status', cluster: 'c6' }, { type: 'cluster', cluster: 'c7' }] })
  await pass(1000)
  expect(queried.slice(48)).toEqual([expect.stringContaining('/c7/')])
})
