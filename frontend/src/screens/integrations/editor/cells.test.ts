import { expect, it } from 'vitest'
import type { IntegrationTarget } from '../../../api/types'
import { cellsOf, stateLabel, unwrapped } from './cells'

it.each([
  [{ http: {} }, { json: { no: 1, query: 2 }, query: { page: 3 } }, ['no', 'query', '(Query).page']],
  [{ publish: {} }, { topic: 'orders', json: { no: 1 } }, ['(Topic)', 'no']],
  [{ sql: { mode: 'replace' } }, { key: { number: 1 }, rows: [] }, ['number', '(Rows)']],
  [{ sql: { mode: 'insert' } }, { key: 1, json: 2 }, ['key', 'json']],
])('the preview of %o names the mapped fields without their wrapper', (target, record, names) => {
  expect(cellsOf(unwrapped(target as IntegrationTarget, record)).map(([name]) => name)).toEqual(names)
})

it('labels absent, null and empty text differently, and no value', () => {
  expect([undefined, null, '', 0, false].map((value) => stateLabel(value, 'absent'))).toEqual(['absent', 'null', 'empty text', undefined, undefined])
})
