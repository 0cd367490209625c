import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../../api/types'
import { rememberKey, useCreatedKey } from './createdKey'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const shop = { id: 'shop', signed_in_as: 'ann' } as Cluster

const Page = ({ cluster, security }: { cluster: Cluster; security: string }) => useCreatedKey(cluster, [security])?.secret

/** Opens and closes a channel's page, and returns the key that it had. */
function visit(cluster: Cluster, security: string): string | null {
  const element = document.createElement('div')
  const root = createRoot(element)
  act(() => root.render(<Page cluster={cluster} security={security} />))
  const shown = element.textContent
  act(() => root.unmount())
  return shown
}

function createKey(): void {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  onTestFinished(() => { vi.useRealTimers() })
  rememberKey(shop, { security: 'agent', secret: 's3cret' })
}

it('a new key is shown once, to its creator, at a channel that uses it', () => {
  createKey()
  expect([visit({ ...shop, id: 'depot' }, 'agent'), visit({ ...shop, signed_in_as: 'bob' }, 'agent'), visit(shop, 'other')]).toEqual(['', '', ''])
  expect([visit(shop, 'agent'), visit(shop, 'agent')]).toEqual(['s3cret', ''])
})

it('the key of an abandoned form expires', () => {
  createKey()
  vi.advanceTimersByTime(10 * 60_000)
  expect(visit(shop, 'agent')).toBe('')
})
