import { expect, it } from 'vitest'
import type { Content } from '../../api/types'
import { failureSummary } from './cause'
import { hl7TextOf } from './hl7text'

const content = (input: unknown) => ({ type: 'application/json', text: JSON.stringify(input) }) as Content
const header = { MSH: { 1: '|', 2: '^~\\&', 3: 'HIS', 9: ['ADT', 'A01'] } }
const patient = { PID: { 3: { repeat: ['4711', ['X', ['a', 'b']]] }, 5: 'A|B\nC\r', 6: { escaped: '""' }, 7: '""' } }
const input = { hl7: { segments: [header, patient], layout: 'opaque' } }
const text = 'MSH|^~\\&|HIS||||||ADT^A01\nPID|||4711~X^a&b||A\\F\\B\\.br\\C\\X0D\\|""|\\X2222\\'
const hl7 = hl7TextOf(content(input))

it('shows HL7 text, and retains what is not edited', () => {
  expect(hl7?.text).toBe(text)
  expect(hl7?.parse(`${text}\n`).input).toBe(JSON.stringify(input))
})

it('parses an added segment', () => {
  const visit = { PV1: { 2: [['a', 'b']], 3: { repeat: [['W1', { escaped: 'R\\T\\D' }], 'W2'] } } }
  expect(hl7?.parse(`${text}\nPV1||a&b|W1^R\\T\\D~W2`).input).toBe(JSON.stringify({ hl7: { segments: [header, patient, visit], layout: 'opaque' } }))
})

it.each([['', 1], ['PID|1', 1], ['MSH|^~|A', 1], [`${text}\nward 3`, 3], [`${text}\n${text}`, 3]])('names the invalid line of %j', (draft, line) => {
  expect(hl7?.parse(draft)).toEqual({ line })
})

it.each([[{ sku: 1 }], [{ ...input, other: 1 }], [{ hl7: { segments: [header, { OBX: { 5: 1.5 } }] } }], [null]])('leaves %j to the JSON editor', (other) => {
  expect(hl7TextOf(content(other))).toBeUndefined()
})

it('shows the reason of the receiver', () => {
  const error = 'lab: the receiver rejected the message with AE: Unknown ward'
  const rejection = { reason: error, cause: { code: 'hl7_rejected', params: { code: 'AE', text: 'Unknown ward' } } }
  expect(failureSummary({ code: 'receiver_rejected', error, rejection })).toContain('with AE: Unknown ward.')
  expect(failureSummary({ error, rejection })).toContain('with AE: Unknown ward.')
  expect(failureSummary({ code: 'receiver_rejected', error: 'crm: status 422', rejection: { reason: 'crm: status 422', cause: { code: 'unknown' } } })).toBe('The receiver rejected the message.')
})
