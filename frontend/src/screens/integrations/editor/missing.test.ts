import { expect, it } from 'vitest'
import type { IntegrationModel } from '../../../api/types'
import type { Draft } from './draft'
import { missingFields } from './missing'

const model = (value: object): IntegrationModel => ({
  version: 1, name: 'prices', source: {},
  targets: [{ name: 'table', sql: { driver: 'sqlite', table: 'prices', mode: 'upsert', key: ['price'] }, fields: [{ to: 'price', value }] }],
})

const missing = (now: object, saved?: object): string[] =>
  missingFields({ analysis: { removed: ['price'] }, model: model(now), opened: saved && { model: model(saved) } } as Draft)

it.each([{ from: 'price' }, { from: 'price.net' }, { template: '{price} EUR' }, { expression: 'record.price * 2' }])('warns of a field that %o reads', (value) => {
  expect([missing(value), missing(value, value)]).toEqual([['price'], ['price']])
})

it('stops warning once the column has another source', () => {
  expect([missing({ from: 'price_eur' }), missing({ from: 'price_eur' }, { from: 'price' })]).toEqual([[], []])
})

it('lists a field that the saved integration expects, but has never used', () => {
  expect(missing({ from: 'cost' }, { from: 'cost' })).toEqual(['price'])
})
