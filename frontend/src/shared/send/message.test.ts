import { expect, test } from 'vitest'
import { requestOf } from '../activity/curl'
import { credentialHeader, decoded, encoded, sampleName } from './message'

test('a credential becomes the header that its security expects', () => {
  expect(credentialHeader({ username: 'jörg' }, 'a:b')).toEqual({ Authorization: `Basic ${encoded('jörg:a:b')}` })
  expect(credentialHeader({ type: 'apikey', header: 'Authorization', prefix: 'Token ' }, 'k')).toEqual({ Authorization: 'Token k' })
  expect(credentialHeader({ type: 'apikey' }, '')).toEqual({})
  expect(decoded(encoded('zwölf'))).toBe('zwölf')
})

test('the example is the request of the curl command', () => {
  const input = { type: 'object', properties: { id: { const: 'A/1' }, n: { type: 'integer' } } }
  expect(requestOf({ path: '/orders/{id}' }, input)).toEqual({ method: 'GET', path: '/orders/A%2F1?n=1', hasBody: false, type: '', text: '' })
  expect(requestOf({ method: 'PUT', path: '/orders/{id}' }, input)).toEqual({ method: 'PUT', path: '/orders/A%2F1', hasBody: true, type: 'application/json', text: '{"n":1}' })
})

test.each([
  [undefined, 'sample'], ['*.csv', 'sample.csv'], ['ORD??_*.{csv,xml}', 'ORD11_sample.csv'], ['[a-c]*.txt, *.csv', 'asample.txt'], ['stock.csv', 'stock.csv'],
])('a pasted sample for the pattern %s is named %s', (pattern, name) => {
  expect(sampleName(pattern)).toBe(name)
})
