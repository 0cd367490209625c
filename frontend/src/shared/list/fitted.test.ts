import { expect, it } from 'vitest'
import { fitted, tracksOf } from './useFitted'

it('widens a column for its head and, within bounds, for its cells', () => {
  expect(fitted({ id: 'a', width: 58 }, 71.2, 0).minimum).toBe(72)
  expect(fitted({ id: 'a', width: 170 }, 0, 196).minimum).toBe(196)
  expect(fitted({ id: 'a', width: 100 }, 0, 900)).toMatchObject({ minimum: 150, content: 900 })
  expect(fitted({ id: 'a', least: 100 }, 0, 900)).toMatchObject({ minimum: 100, content: 900 })
  expect(fitted({ id: 'a', least: 84 }, 104, 90).minimum).toBe(104)
})

it('an empty column leaves its width to a column with long cells', () => {
  const fits = [fitted({ id: 'name', least: 130 }, 70, 300), fitted({ id: 'error', least: 150 }, 50, 16)]
  expect(tracksOf(fits, 34)).toBe('minmax(130px, calc(300px + max(0px, 100% - 384px) * 130 / 280)) minmax(50px, calc(50px + max(0px, 100% - 384px) * 150 / 280))')
})
