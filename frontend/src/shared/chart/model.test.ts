import { expect, it } from 'vitest'
import { amount, latencyText } from './format'
import { isolated, paddedEdges, stacked, tickSpacing, valueSteps } from './model'
import { rangeOf, zoomedOut } from './range'

it('draws partial first and last intervals at full width', () => {
  expect(paddedEdges([8, 10, 20, 21])).toEqual([0, 10, 20, 30])
  expect(paddedEdges([8, 10])).toEqual([8, 10])
})

it('stacks bars', () => {
  const series = [[1, null], [2, 3]].map((values) => ({ label: '', color: '--sb-down' as const, values }))
  expect(stacked(series).map((one) => one.values)).toEqual([[1, 0], [3, 3]])
})

it('finds the values that no line reaches', () => {
  expect(isolated([0, null, 1, 2, null, 3, null])).toEqual([0, 5])
})

it.each([amount, latencyText])('labels the ticks of the value axis exactly', (format) => {
  const ticks = valueSteps.filter((step) => step < 100).flatMap((step) => [1, 2, 3, 4, 5, 6].map((n) => n * step))
  for (const tick of ticks) expect(parseFloat(format(tick))).toBeCloseTo(tick, 6)
})

it('spaces the ticks of the time axis by at least a second and the width of a label', () => {
  expect(tickSpacing(800, 4000)).toBe(200)
  expect(tickSpacing(800, 3_600_000)).toBe(64)
})

const now = Date.parse('2026-01-01T12:00:00Z')
const between = (from: string, to: string) => ({ from: `2026-01-01T${from}:00.000Z`, to: `2026-01-01T${to}:00.000Z` })

it('zooms to whole minutes', () => {
  expect(rangeOf([now - 90_000, now + 1000])).toEqual(between('11:58', '12:01'))
})

it.each([
  [{ last: '15m' }, { last: '30m' }],
  [{ last: '1h' }, { last: '2h' }],
  [{ last: '24h' }, { last: '2d' }],
  [{ last: '3000d' }, { last: '3650d' }],
  [between('10:00', '10:20'), between('09:50', '10:30')],
  [between('11:45', '11:55'), { last: '20m' }],
])('zooms out from %o to %o', (range, wider) => {
  expect(zoomedOut(range, now)).toEqual(wider)
})
