import { expect, it } from 'vitest'
import { variablesOf } from './binding'
import { diff, merge } from './diff'

it('a header named var is not a binding', () => {
  const spec = { url: { var: 'url' }, allow: ['a', { var: 'net' }], headers: { var: 'x' } }
  expect(variablesOf({ spec, resolved: { url: 'http://a', allow: ['a', 'b'], headers: { var: 'x' } } })).toEqual(['url', 'net'])
  expect(variablesOf({ spec: { payload: { var: 'x' } } })).toEqual([])
})

it('a binding is compared and merged as one value', () => {
  expect(diff({}, { url: { var: 'a' } })).toEqual([{ pointer: '/url', after: { var: 'a' } }])
  expect(merge({ url: { var: 'a' } }, { url: { var: 'a' }, port: 1 }, {}).merged).toEqual({ port: 1 })
})
