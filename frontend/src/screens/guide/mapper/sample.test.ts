import { expect, it } from 'vitest'
import { initialChoices } from '../plan'
import { type Draft, fieldErrors, mappingOfDraft, needsDecimalMark, newDraft, readingOf } from './draft'
import { type Format, labelOf, recordsOf } from './model'
import { charsetOf, formatOf, notationOf, structureOf, tableFor } from './sample'
import { exampleColumns } from './targets'

it.each([
  [['1.249,50', '3'], 'comma', ''], [['1,249.50'], 'point', ''], [['1.250', '1,250'], '', ''],
  [['01.03.2027'], '', 'dd.MM.yyyy'], [['1/2/27', '13/2/27'], '', 'dd/MM/yy'], [['02/13/2027'], '', 'MM/dd/yyyy'], [['01/02/2027'], '', ''], [['13/02/2027', '02/13/2027'], '', ''],
])('proposes for %j only the notation that it proves', (values, decimal, dateFormat) => {
  expect(notationOf([{ path: [0, 'a'], values }])).toEqual({ decimal, dateFormat })
})

it('detects the format and the character set', () => {
  const bytes = (text: string) => Uint8Array.from(text, (char) => char.charCodeAt(0))
  expect(['\xef\xbb\xbf {', '\xff\xfe<\0', 'a;b', 'PK\x03\x04'].map((start) => formatOf('', bytes(start)))).toEqual(['json', 'xml', 'csv', 'xlsx'])
  expect(['M\xfcller', 'M\xc3\xbcller \xc3', '\xff\xfea\0'].map((text) => charsetOf(bytes(text)))).toEqual(['windows-1252', '', ''])
})

it('treats an XML element as a list if it repeats anywhere', () => {
  const { fields } = structureOf({ order: [{ line: { n: '1' } }, { line: [{ n: { '@unit': 'pc', '#text': '2' } }, { n: '' }] }] }, 'xml')
  expect(fields.map((field) => [labelOf(field.path), field.values])).toEqual([['order[].line[].n', ['1', '2']], ['order[].line[].n.@unit', ['pc']]])
})

it('gives a new table distinct names, and keeps identifiers as text', () => {
  const { fields } = structureOf([{ zip: '01067', a: { ZIP: '12' }, price: '2' }, { zip: '10115', price: '1,5' }, { zip: '80331' }], 'json')
  expect(tableFor(fields, [0]).map(({ target, type }) => `${target[0]} ${type}`)).toEqual(['zip text', 'a_ZIP integer', 'price decimal'])
})

function mapped(document: unknown, example: string, change: Partial<Draft> = {}, format: Format = 'json') {
  const target = { kind: 'soap', operation: 'x', example } as const
  const draft = { ...newDraft({ ...initialChoices('a', 'UTC'), source: 'file' }), detected: { format, charset: '' }, target, ...change }
  return mappingOfDraft(draft, { reading: readingOf(draft), sources: structureOf(document, format).fields, columns: exampleColumns(target).columns, keys: [] })
}

const order = { id: 1, buyer: { name: 'a' }, seller: { name: 'b' }, items: [{ id: 2, Größe: 'L' }] }

it('proposes matches by name, and none if two are equally good', () => {
  const { fields } = mapped(order, '{"ID": 1, "buyer_name": "", "name": "", "größe": "", "lines": [{"id": 1, "GRÖßE": ""}]}')
  expect(fields.map((field) => field.from.map(labelOf).join())).toEqual(['id', 'buyer.name', '', '', 'items[].id', 'items[].Größe'])
})

it('reports a repeated source for a single value, and an invalid constant', () => {
  const mapping = mapped(order, '{"id": 1}', { edits: { '["id"]': { from: [['items', 0, 'id']], value: '1,5' } } })
  expect(mapping.fields.flatMap((field) => Object.keys(fieldErrors(mapping, field)))).toEqual(['from', 'value'])
})

it('reads a file in batches only if nothing outside the list is mapped', () => {
  expect(['{"größe": ""}', '{"größe": "", "buyerName": ""}'].map((example) => recordsOf(mapped(order, example, { each: ['items', 0] })))).toEqual([['items', 0], []])
})

it('requires a decimal mark for the numbers of a CSV file', () => {
  expect(['{"n": 1}', '{"n": ""}'].map((example) => needsDecimalMark(mapped([{ n: '1.250' }], example, {}, 'csv')))).toEqual([true, false])
})

it.each(['{', '1', '['.repeat(20) + ']'.repeat(20), JSON.stringify(Object.fromEntries(Array.from({ length: 301 }, (_, i) => [i, 1])))])('rejects the example %#', (example) => {
  expect(exampleColumns({ kind: 'soap', operation: '', example })).toMatchObject({ columns: [], error: expect.any(String) as string })
})
