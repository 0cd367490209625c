import { expect, it } from 'vitest'
import { shorten } from './ShortValue'

it('shortens a PEM block to its type and its end, also within JSON', () => {
  const pem = `-----BEGIN CERTIFICATE-----\n${'MIIB'.repeat(100)}1234\n5678==\n-----END CERTIFICATE-----`
  expect(shorten(pem)).toBe('CERTIFICATE …12345678')
  expect(shorten(JSON.stringify({ cert: pem }))).toBe('{"cert":"CERTIFICATE …12345678"}')
  expect(shorten('a\n'.repeat(500))).toBe(`${'a '.repeat(80)}…`)
})
