import { afterEach, expect, test } from 'vitest'
import { setLanguage } from '../../text'
import { faultSentence } from './faults'

afterEach((): void => setLanguage('en'))

const titleOf = (setting: string): string | undefined => (setting === 'cron' ? 'Schedule' : undefined)

test.each([
  ['setting_min', { min: '1s' }, 'Enter at least 1s.', 'Geben Sie mindestens 1s ein.'],
  ['setting_combined', { other: 'cron' }, 'This cannot be combined with “Schedule”.', 'Das lässt sich nicht mit „Schedule“ kombinieren.'],
  ['setting_combined', { other: 'later' }, 'This cannot be combined with “later”.', 'Das lässt sich nicht mit „later“ kombinieren.'],
  ['setting_integer', { variable: 'port' }, 'Variable port: Enter a whole number.', 'Variable port: Geben Sie eine ganze Zahl ein.'],
  ['setting_integer', { definition: 'outgoing/erp' }, 'Connection erp: Enter a whole number.', 'Verbindung erp: Geben Sie eine ganze Zahl ein.'],
  ['url_malformed', {}, 'original', 'Das ist keine gültige URL.'],
  ['of_a_later_release', {}, 'original', 'original'],
  ['setting_min', {}, 'original', 'original'],
])('%s with %j reads "%s"', (code, params, english, german): void => {
  const fault = { message: 'original', cause: { code, params } }
  expect(faultSentence(fault, { titleOf })).toBe(english)
  setLanguage('de')
  expect(faultSentence(fault, { titleOf })).toBe(german)
})

test('a sentence without a cause is not interpreted', (): void => {
  setLanguage('de')
  expect(faultSentence({ message: 'must be greater than 0' })).toBe('must be greater than 0')
})
