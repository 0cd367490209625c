import { expect, test } from 'vitest'
import type { IntegrationModel, IntegrationTarget } from '../../../api/types'
import { corrected, fieldsOf } from '../../../shared/records/recordFields'
import { pathLabel } from './paths'
import { fieldsOfTarget, responseName, successCheckOf, successChecks, withSuccessCheck } from './responses'

const released: IntegrationTarget = { name: 'api', http: { method: 'POST' } }

test('every check of a response can be chosen, and only the status needs a setting', () => {
  for (const target of [released, { name: 'erp', soap: { operation: 'Create' } }]) {
    expect(successCheckOf(target)).toBe('errors')
    for (const check of successChecks) {
      const chosen = withSuccessCheck(withSuccessCheck(target, 'status'), check)
      expect(successCheckOf(chosen)).toBe(check)
      expect((chosen.http ?? chosen.soap)?.error_response).toBe(check === 'status' ? 'accept' : undefined)
    }
  }
})

test('a response gets a name that is free', () => {
  const model: IntegrationModel = { version: 1, name: 'a', source: {}, steps: [{ name: 'account' }], targets: [{ ...released, response: 'response' }] }
  expect(responseName(model, released)).toBe('response2')
  expect(responseName(model, { name: 'account' })).toBe('account2')
  expect(responseName(model, { name: 'new order' })).toBe('response2')
})

test('a target is offered the responses of the earlier ones only', () => {
  const stage = { fields: [{ path: 'name' }], lists: [], responses: [{ added: [{ path: '$a.id' }] }, {}, { added: [{ path: '$c.id' }] }] }
  expect(fieldsOfTarget(stage, 0).map(({ path }) => path)).toEqual(['name'])
  expect(fieldsOfTarget(stage, 2).map(({ path }) => path)).toEqual(['name', '$a.id'])
  expect(pathLabel('$a.$location_id')).toBe('$a: ID in the Location header')
})

test('the correction of a group supplies a value of a response once', () => {
  const group = { $rows: [{ sku: 'A' }, { sku: 'B' }] }
  const fields = fieldsOf(group, ['$responses.account.id'])
  expect(fields.map(({ label }) => label)).toEqual(['Response › account › id', '1 › sku', '2 › sku'])
  expect(corrected(group, fields, { [fields[0]?.id ?? '']: '17' })).toEqual({ ...group, $responses: { account: { id: '17' } } })
})
