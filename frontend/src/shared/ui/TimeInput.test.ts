import { expect, it } from 'vitest'
import { parseDate, parseTime } from './TimeInput'

it('accepts 24-hour times', () => {
  expect(['9:05', ' 23:59:59 ', '24:00', '9:5', '3:00 PM', '2026-01-02 03:04'].map((text) => parseTime(text, false))).toEqual(['09:05', '23:59:59', '', '', '', ''])
})

it('accepts dates that exist', () => {
  expect(['2026-01-02 3:04', '2028-02-29T15:04:05', '2026-02-30 10:00', '2026-13-01 10:00', '10:00'].map((text) => parseTime(text, true))).toEqual(['2026-01-02T03:04', '2028-02-29T15:04:05', '', '', ''])
})

it('accepts a date without a time only in ISO format', () => {
  expect([' 2028-02-29 ', '2026-02-30', '01/02/2026', '2026-01-02 03:04', ''].map(parseDate)).toEqual(['2028-02-29', '', '', '', ''])
})
