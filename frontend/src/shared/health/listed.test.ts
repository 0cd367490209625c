import { expect, it } from 'vitest'
import type { Finding, IntegrationSummary, TodoItem } from '../../api/types'
import { isListed, listedTitle } from './listed'

const finding = (more = {}) => ({ condition: 'unresolved', kind: 'service', name: 'stock.run', value: 2, ...more }) as Finding
const records = { kind: 'rejected_records', subject: 'stock', service: 'stock.run', count: 2 } as TodoItem

it('reports rejected records as those of their integration', () => {
  expect(listedTitle(finding(), [records])).toBe('stock: 2 rejected records')
  expect(listedTitle(finding(), [{ ...records, service: undefined }])).toBe('stock: 2 rejected records')
  expect(listedTitle(finding({ value: 3 }), [records])).toBe('stock has 3 unresolved messages')
  expect(listedTitle(finding(), [])).toBe('stock.run has 2 unresolved messages')
})

it('names the integration of a service without a to-do item', () => {
  const integrations = [{ name: 'stock', service: 'stock.run' }] as IntegrationSummary[]
  expect(listedTitle(finding(), [], integrations)).toBe('stock has 2 unresolved messages')
  expect(listedTitle(finding({ kind: 'channel' }), [], integrations)).toBe('stock.run has 2 unresolved messages')
})

it('an item covers only the findings that it resolves', () => {
  expect(isListed(finding(), [records])).toBe(true)
  for (const other of [{ condition: 'error_rate' }, { condition: 'unknown_outcome' }, { name: 'orders.create' }, { kind: 'channel' }]) expect(isListed(finding(other), [records])).toBe(false)
})

it.each(['not_removed', 'unconfirmed_keys', 'affected_inputs'])('an item of the kind %s covers the finding of its decision', (kind) => {
  const decision = finding({ condition: 'decision_needed' })
  expect(isListed(decision, [{ ...records, kind }])).toBe(true)
  expect(isListed(decision, [{ ...records, kind, service: undefined }])).toBe(true)
  expect(isListed(decision, [records])).toBe(false)
  expect(isListed(finding(), [{ ...records, kind }])).toBe(false)
})

it('the item of a stopped queue covers the finding of its channel', () => {
  const down = finding({ condition: 'channel_down', kind: 'channel', name: 'adt.queue.lab' })
  const failed = { kind: 'failed_messages', failure: { sample: { channel: 'adt.queue.lab' } } } as TodoItem
  const stopped = { ...failed, reason: 'queue_stopped' }
  expect(isListed(down, [stopped])).toBe(true)
  expect(isListed(down, [failed])).toBe(false)
  expect(isListed({ ...down, name: 'adt' }, [stopped])).toBe(false)
})
