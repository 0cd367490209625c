import { expect, it } from 'vitest'
import type { IntegrationTarget } from '../../../api/types'
import { emptyChoices, offersOmitNull, offersOnEmpty } from './onEmpty'

it.each([
  [{ http: {} }, { to: 'json.price' }, ['omit', 'null', 'text']],
  [{ http: {} }, { to: 'query.price' }, ['omit', 'text']],
  [{ http: {} }, { to: 'json.price', required: true }, []],
  [{ file: { format: 'xml' } }, { to: 'price' }, ['omit', 'null', 'text']],
  [{ file: { format: 'csv' } }, { to: 'price' }, []],
  [{ sql: {} }, { to: 'price' }, []],
])('in %o, the field %o offers %o for empty text', (given, field, choices) => {
  const target = given as IntegrationTarget
  expect(offersOnEmpty(target, field) ? emptyChoices(target, field) : []).toEqual(choices)
})

it.each([
  [{ http: {} }, { to: 'json.price' }, true],
  [{ http: {} }, { to: 'json.price', on_empty: 'text' }, false],
  [{ http: {} }, { to: 'json.price', required: true, retain: true }, true],
  [{ http: {} }, { to: 'query.price' }, false],
  [{ sql: {} }, { to: 'price', retain: true }, false],
])('in %o, the field %o offers to omit a null: %s', (target, field, offers) => {
  expect(offersOmitNull(target as IntegrationTarget, field)).toBe(offers)
})
