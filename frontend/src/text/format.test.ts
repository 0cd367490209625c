import { readdirSync, readFileSync } from 'node:fs'
import { afterEach, expect, it } from 'vitest'
import { bytes, relativeSpan, roleName, setLanguage, span, time, timeAs } from './index'

afterEach(() => {
  setLanguage('en')
  localStorage.removeItem('signalbox.language')
})

it.each(['en', 'de'] as const)('%s uses the 24-hour clock', (language) => {
  setLanguage(language)
  expect(time(new Date(2026, 0, 2, 15, 4, 5))).toMatch(/ 15:04:05$/)
  expect(timeAs(new Date(2026, 0, 2, 0, 4).getTime(), { hour: '2-digit', minute: '2-digit' })).toBe('00:04')
})

// Native time inputs and locale methods follow the browser's locale, which may use AM and PM.
it('no screen formats a time by the browser locale', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((name) => /(?<!\.test)\.tsx?$/.test(name) && !['text/index.ts', 'shared/jobs/zones.ts'].includes(name))
  const local = /new Intl\.DateTimeFormat|\.toLocale(Time|Date)?String\(|hour12|type="(time|datetime-local)"/
  expect(files.filter((name) => local.test(readFileSync(`src/${name}`, 'utf8')))).toEqual([])
})

it('sizes use the largest fitting unit', () => {
  expect([0, 1023, 1536, 40_000, 20 * 2 ** 20, 2 ** 50].map(bytes)).toEqual(['0 B', '1,023 B', '1.5 KiB', '39 KiB', '20 MiB', '1,024 TiB'])
})

it('German durations spell out days and years, in the dative after a preposition', () => {
  const seconds = [120, 3600, 29 * 86400, 7299 * 86400]
  expect(seconds.map(relativeSpan)).toEqual(['2 min', '1 h', '29 d', '20 years'])
  setLanguage('de')
  expect(seconds.map(span)).toEqual(['2 min', '1 h', '29 Tage', '20 Jahre'])
  expect(seconds.map(relativeSpan)).toEqual(['2 min', '1 h', '29 Tagen', '20 Jahren'])
})

it('roles are translated, and an unknown role keeps its code', () => {
  setLanguage('de')
  expect(['viewer', 'developer', 'auditor', undefined].map(roleName)).toEqual(['Betrachter', 'Entwickler', 'auditor', ''])
})
