import { expect, it } from 'vitest'
import { parseWallTime } from './wallTime'

it.each([
  ['2027-03-28 14:30', false, '2027-03-28T14:30'], ['2027-03-28T2:05', false, '2027-03-28T02:05'], [' 9:00 ', true, '09:00'],
  ['2027-02-30 10:00', false, ''], ['2027-13-01 10:00', false, ''], ['14:30', false, ''], ['24:00', true, ''], ['2:30 PM', true, ''], ['2027-03-28 14:30', true, ''],
])('parses %j', (text, timeOnly, want) => {
  expect(parseWallTime(text, timeOnly)).toBe(want)
})
