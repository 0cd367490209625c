import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import { Main } from './Main'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

it('scrolls to the top only when the path changes', () => {
  const box = document.createElement('div')
  const root = createRoot(box)
  const show = (path: string, text: string) => act(() => root.render(<Main path={path}>{text}</Main>))
  show('jobs', 'first')
  const main = box.querySelector('main') as HTMLElement
  main.scrollTop = 300
  show('jobs', 'filtered')
  expect(main.scrollTop).toBe(300)
  show('nodes', 'other')
  expect(main.scrollTop).toBe(0)
  act(() => root.unmount())
})
