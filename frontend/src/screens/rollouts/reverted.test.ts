import { QueryClient } from '@tanstack/react-query'
import { expect, it, onTestFinished, vi } from 'vitest'
import { isRevertible, rolloutsKey } from '../../api/rollouts'
import type { Rollout } from '../../api/types'
import { recordReverts } from './reverted'
import { summaryOf } from './summary'

const promotion = (id: string, revision: number, clusters: string[]): Rollout => ({
  id, version: 1, created: '', name: id, observe_seconds: 0, source: { cluster: 'test', revision: 7, keys: [] },
  targets: clusters.map((cluster) => ({ cluster, name: cluster, wave: 1, state: 'done', before: revision - 1, revision })),
})

it('records the reverts that clusters report, and leaves the other promotions', async () => {
  vi.stubGlobal('fetch', (path: string, { body }: RequestInit) => {
    if (path.includes('/offline/')) return Promise.reject(new Error('offline'))
    const text = typeof body === 'string' ? body : JSON.stringify(path.includes('/unchanged/') ? {} : { reverted: [2, 4] })
    return Promise.resolve(new Response(text, { headers: { 'Content-Type': 'application/json' } }))
  })
  onTestFinished(() => void vi.unstubAllGlobals())
  const queries = new QueryClient()
  queries.setQueryData(rolloutsKey, [promotion('first', 2, ['north', 'south']), promotion('second', 4, ['offline', 'unchanged', 'north']), promotion('third', 6, ['north'])])
  await recordReverts(queries, ['offline', 'unchanged', 'north', 'south'])
  const stored = queries.getQueryData<Rollout[]>(rolloutsKey) ?? []
  expect(stored.map((one) => summaryOf(one, false))).toEqual(['reverted', 'reverting', 'done'])
  expect(stored.map((one) => one.targets.filter(isRevertible).length)).toEqual([0, 2, 1])
})
