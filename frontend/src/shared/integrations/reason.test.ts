import { expect, onTestFinished, test } from 'vitest'
import { setLanguage } from '../../text'
import { rejectionText } from './reason'

const empty = { reason: 'the key column id is empty', cause: { code: 'key_column_empty', params: { field: 'id' } } }

test('an uncommon rejection has the server’s sentence in English', () => {
  expect(rejectionText({ ...empty, line: 3 })).toBe('Record 3: the key column id is empty')
  expect(rejectionText(empty)).toBeUndefined()
})

test('a rejection is translated by its code, unless it lacks a parameter', () => {
  setLanguage('de')
  onTestFinished(() => setLanguage('en'))
  expect(rejectionText({ ...empty, line: 3 })).toBe('Datensatz 3: Die Schlüsselspalte id ist leer. Geben Sie einen Wert ein.')
  expect(rejectionText({ reason: '', cause: { code: 'held_back', params: { count: '2' } } })).toContain('geschrieben hat: 2.')
  expect(rejectionText({ reason: '', cause: { code: 'already_delivered', params: { targets: 'erp' } } })).toContain('bereits an erp zugestellt')
  expect(rejectionText({ ...empty, line: 3, cause: { code: 'key_column_empty' } })).toBe('Datensatz 3: the key column id is empty')
})
