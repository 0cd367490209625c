import { expect, it } from 'vitest'
import type { IntegrationModel, IntegrationSummary } from '../../api/types'
import { usesOf, withConnection } from './integrationUses'

it('names an integration instead of its generated code, unless that was edited', () => {
  const references = ['stock.run', 'edited.run', 'orders.create'].map((name) => ({ kind: 'service', name, pointer: '', code: 'a.ts:1' }))
  const all = [{ name: 'stock', service: 'stock.run' }, { name: 'edited', service: 'edited.run', edited: true }, { name: 'other', service: 'other.run' }] as IntegrationSummary[]
  const { integrations, code } = usesOf(references, all)
  expect(integrations.map(({ name }) => name)).toEqual(['stock'])
  expect(code.map(({ name }) => name)).toEqual(['edited.run', 'orders.create'])
})

it('replaces a connection in the source, the lookups and the targets, and nothing else', () => {
  const model = (connection: string): IntegrationModel => ({
    version: 1, name: 'db', source: { query: { connection, sql: 'db' } },
    steps: [{ name: 'db' }, { lookup: { table: { connection, driver: 'sqlite', table: 'db', match: { connection: { from: 'db' } } } } }, { lookup: { request: { connection } } }],
    targets: [{ name: 'db', connection }, { name: 'b', connection: 'db2' }],
  })
  expect(withConnection(model('db'), 'db', 'crm')).toEqual(model('crm'))
})
