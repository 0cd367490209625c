import { afterEach, expect, it } from 'vitest'
import { pointerFraction, setSize } from './zoom'

afterEach(() => setSize(100))

// The element is 200 px wide and starts at 100 px; the pointer is at its first quarter.
it.each([
  ['no zoom', 100, { left: 100, width: 200 }, 150],
  ['zoomed rectangles', 150, { left: 150, width: 300 }, 225],
  ['unzoomed rectangles', 150, { left: 100, width: 200 }, 225],
])('locates the pointer with %s', (_, size, rect, clientX) => {
  setSize(size)
  expect(pointerFraction({ offsetWidth: 200, getBoundingClientRect: () => rect } as HTMLElement, clientX)).toBe(0.25)
})
