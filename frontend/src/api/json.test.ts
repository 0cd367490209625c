import { describe, expect, it } from 'vitest'
import { readJSON, readNumber, shown, writeJSON } from './json'

const long = ['7205759403792793601', '90071992547409.937', '0.1000000000000000055', '-12345678901234567890.5', '1e999', '9007199254740993']
const short = ['0', '-0.5', '9007199254740992', '0.30000000000000004', '1e21', '6.02e23', '5e-324', '12345678901234567e3']

describe('JSON that keeps every number', () => {
  it('writes long numbers with the digits that were read', () => {
    for (const n of long) {
      const text = `{"id":${n},"list":[${n},1],"text":"${n}"}`
      expect(writeJSON(readJSON(text))).toBe(text)
    }
  })
  it('leaves to JavaScript what a float holds', () => {
    for (const n of short) expect(readJSON(`[${n}]`)).toEqual([Number(n)])
  })
  it('leaves texts alone, whatever is in them', () => {
    for (const text of ['7205759403792793601', '"7205759403792793601', '\\', '\\"12345678901234567890\\', '{"a":12345678901234567890}', 'a\n12345678901234567890', '\\uFDD0123']) {
      expect(readJSON(writeJSON({ text }))).toEqual({ text })
      expect(readJSON(writeJSON(writeJSON({ text })))).toBe(writeJSON({ text }))
    }
  })
  it('says what is no JSON as JSON.parse does', () => {
    for (const text of ['{', '[12345678901234567890', '{"a":12345678901234567890,}']) expect(() => readJSON(text)).toThrow(SyntaxError)
  })
  it('shows a long number by its digits', () => expect(shown(readJSON('7205759403792793601'))).toBe('7205759403792793601'))
  it('reads what is typed as a number', () => {
    expect(writeJSON([readNumber(' 7205759403792793601'), readNumber('12.50')])).toBe('[7205759403792793601,12.5]')
  })
  it('takes as long as the text is', () => {
    const text = JSON.stringify({ text: 'x'.repeat(8 << 20), id: 1 }).replace('"id":1', '"id":12345678901234567890')
    expect(writeJSON(readJSON(text))).toHaveLength(text.length)
  })
})
