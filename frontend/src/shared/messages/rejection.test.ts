import { expect, onTestFinished, test } from 'vitest'
import type { Rejection } from '../../api/types'
import { setLanguage } from '../../text'
import { failureText } from './cause'

const notNumber = { code: 'not_number', params: { field: 'amount', value: '"zwölf"' } }
const noSegment = { code: 'segment_missing', params: { field: 'NK1-2', each: 'NK1[].NK1-2' } }

test.each<[Rejection | undefined, string]>([
  [{ file: 'a.csv', line: 3, reason: 'in any words', cause: notNumber }, 'a.csv, Zeile 3: amount: "zwölf" ist keine Zahl. Prüfen Sie Ziffern und Dezimalzeichen.'],
  [{ line: 1200, reason: 'Kunde: gesperrt', cause: { code: 'of_a_later_release' } }, 'Datensatz 1200: Kunde: gesperrt'],
  [undefined, 'unreadable'],
])('the rejection %j is shown in German as %s', (rejection, shown) => {
  setLanguage('de')
  onTestFinished(() => setLanguage('en'))
  expect(failureText({ code: 'record_rejected', error: 'unreadable', rejection })).toBe(shown)
})

test('an absent HL7 segment names the path for each occurrence', () => {
  expect(failureText({ rejection: { line: 1, reason: '', cause: noSegment } })).toContain('use NK1[].NK1-2 in the integration')
})
