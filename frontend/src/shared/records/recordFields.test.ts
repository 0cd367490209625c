import { expect, it } from 'vitest'
import { readJSON, writeJSON } from '../../api/json'
import { corrected, fieldsOf, isAmbiguous } from './recordFields'

it.each<[string, string, string[], Record<string, string>, string]>([
  ['retains order, text and long numbers', '{"zip":"1","id":7205759403792793601,"a":null,"b":[]}', [], { zip: '01067' }, '{"zip":"01067","id":7205759403792793601,"a":null,"b":[]}'],
  ['retains types where it can', '{"a":1,"b":2,"c":true}', [], { a: '2.5', b: '007', c: 'false' }, '{"a":2.5,"b":"007","c":false}'],
  ['adds only the missing fields that were filled', '{"l":[{"s":"a"},{}]}', ['l[].s', 'x\\.y.z', 'e'], { 'l › 2 › s': 'b', 'x.y › z': 'c', 'e': '' }, '{"l":[{"s":"a"},{"s":"b"}],"x.y":{"z":"c"}}'],
  ['accepts an unparsed row', '{"$unparsed":"a;b;c","sku":"a"}', [], {}, '{"sku":"a"}'],
  ['edits a member of a group', '{"$rows":[{"q":"1"},{}]}', ['q'], { '2 › q': '2' }, '{"$rows":[{"q":"1"},{"q":"2"}]}'],
])('%s', (_, text, missing, byLabel, expected) => {
  const record = readJSON(text)
  const fields = fieldsOf(record, missing)
  const edits = Object.fromEntries(fields.map((field) => [field.id, byLabel[field.label] ?? field.text]))
  expect(writeJSON(corrected(record, fields, edits))).toBe(expected)
})

it('finds the edits of a number that have two meanings', () => {
  const ambiguous = (value: unknown, edit: string) => fieldsOf({ value }).some((field) => isAmbiguous(field, edit))
  expect(['1.250', '1250', '1.2500', '1,250', '0.375', '1.125'].filter((edit) => ambiguous(1.125, edit))).toEqual(['1.250'])
  expect(ambiguous('1', '1.250')).toBe(false)
})
