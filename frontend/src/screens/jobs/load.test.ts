import { expect, it } from 'vitest'
import { levelOf, mapOf } from './load'

const start = new Date(2027, 0, 1, 15, 20).getTime()
const load = (day: number, hour: number, calls: number, ...jobs: string[]) => ({ at: new Date(2027, 0, day, hour).toISOString(), calls, jobs })

it('hours stand on their day, and the busiest come first', () => {
  const map = mapOf([load(1, 16, 2, 'a'), load(2, 2, 40, 'b', 'a'), load(3, 2, 40, 'b'), load(30, 23, 7, 'c'), load(31, 0, 99, 'late')], start)
  expect(map.days).toHaveLength(30)
  expect(map.cells[0]?.[16]?.calls).toBe(2)
  expect(map.cells[29]?.[23]?.jobs).toEqual(['c'])
  expect(map.most).toBe(40)
  expect(map.busiest.map((cell) => new Date(cell.at).getDate())).toEqual([2, 3, 30, 1])
})

it('two parts of one hour count together', () => {
  const map = mapOf([load(1, 16, 2, 'a'), load(1, 16, 3, 'b', 'a')], start, 2)
  expect(map.cells[0]?.[16]).toMatchObject({ calls: 5, jobs: ['a', 'b'] })
  expect(mapOf([], start, 2).busiest).toEqual([])
})

it('few calls are seen beside many', () => {
  expect([0, 1, 20, 50, 100].map((calls) => levelOf(calls, { most: 100 }))).toEqual([0, 1, 1, 2, 5])
  expect([12, 13].map((calls) => levelOf(calls, { most: 13 }))).toEqual([4, 5])
})

it('a frequent job is the baseline, so only the other hours stand out', () => {
  const steady = Array.from({ length: 700 }, (_, i) => load(1, 16 + i, 60, 'frequent'))
  expect(mapOf(steady, start)).toMatchObject({ baseline: 60, most: 0, busiest: [] })
  const map = mapOf([...steady, load(2, 2, 1, 'nightly'), load(3, 2, 1, 'nightly')], start)
  expect(map.cells.flat().filter((cell) => cell && levelOf(cell.calls, map) === 5)).toEqual(map.busiest)
  expect(map.busiest.map((cell) => cell.calls)).toEqual([61, 61])
})
