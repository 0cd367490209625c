import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { setLanguage } from '../../text'
import { failureText } from './cause'
import { reasonPatterns } from '../integrations/reason'

test('the patterns and the position are those of the node', () => {
  const causes = readFileSync('../node/internal/runtime/pipeline/ledger/cause.go', 'utf8').replaceAll('(?P<', '(?<')
  for (const [, , rest] of reasonPatterns) expect(causes).toContain(`\`${rest.source}\``)
  const record = readFileSync('../node/internal/storage/deadletter/record.go', 'utf8')
  for (const format of ['"record %d, %s: %s"', '"%s, line %d, %s: %s"']) expect(record).toContain(format)
})

test.each([
  ['record_rejected', 'a.csv, line 3, targets.table: amount: "zwölf" is not a number such as 1,5', 'a.csv, Zeile 3: amount: "zwölf" ist keine Zahl. Prüfen Sie Ziffern und Dezimalzeichen.'],
  ['record_rejected', 'record 1200, step 2: Kunde: gesperrt', 'Datensatz 1200: Kunde: gesperrt'],
  ['record_rejected', 'unreadable', 'unreadable'],
  ['shop.own', 'record 1, tax: unknown', 'record 1, tax: unknown'],
])('the error %s, %s, is shown in German as %s', (code, error, shown) => {
  setLanguage('de')
  onTestFinished(() => setLanguage('en'))
  expect(failureText({ code, error })).toBe(shown)
})
