import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { readJSON } from '../../api/json'
import { writeYAML } from './yaml'

describe('values as YAML', () => {
  it('have every digit of their numbers', () => {
    for (const n of ['7205759403792793601', '90071992547409.937', '-12345678901234567890.5', '1e999']) {
      expect(writeYAML(readJSON(`{"a":{"id":${n}},"b":"${n}x"}`))).toBe(`a:\n  id: ${n}\nb: ${n}x\n`)
    }
  })
  it('have texts as they are', () => {
    for (const text of ['\\uFDD0123', '"\\uFDD0123"', '\t\\uFDD0123', '7205759403792793601']) expect(parse(writeYAML({ text }))).toEqual({ text })
  })
})
