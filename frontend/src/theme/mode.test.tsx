import { MantineProvider } from '@mantine/core'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { useLook } from './mode'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

function Switcher() {
  const [, setLook] = useLook()
  return <button type="button" onClick={() => setLook('dark')}>Dark</button>
}

it('the theme is applied when it changes, and not in every render', async () => {
  const box = document.createElement('div')
  const root = createRoot(box)
  onTestFinished(() => {
    act(() => root.unmount())
    localStorage.removeItem('signalbox.look')
    document.documentElement.removeAttribute('data-mantine-color-scheme')
  })
  const manager = { get: () => 'auto' as const, set: vi.fn(), subscribe: vi.fn(), unsubscribe: vi.fn(), clear: vi.fn() }
  const render = () => act(async () => root.render(<MantineProvider colorSchemeManager={manager}><Switcher /></MantineProvider>))
  await render()
  await render()
  await act(async () => box.querySelector('button')?.click())
  await render()
  expect(manager.set.mock.calls).toEqual([['auto'], ['dark']])
})
