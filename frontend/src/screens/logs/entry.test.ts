import { expect, it } from 'vitest'
import { readJSON } from '../../api/json'
import { entryOf, excerpt, placeIn, summaryOf } from './entry'
import { histogramOf } from './histogram'

it('shows the message and fields of a service as those of the line', () => {
  expect(entryOf({ message: 'service log', fields: { service: 'orders', message: 'stored', fields: null } })).toMatchObject({ message: 'stored', service: 'orders', fields: [['service', 'orders']] })
  const fields = readJSON('{"service":"orders","message":"stored","fields":{"id":7205759403792793601,"service":"crm","of":{"a":1}}}')
  expect(summaryOf(entryOf({ message: 'service log', fields }))).toBe('id=7205759403792793601  service=crm  of={"a":1}')
})

it('starts the summary with the error, shortens hashes and omits the stack', () => {
  const entry = entryOf({ message: 'service call failed', fields: { service: 's', code: 'internal', error: 'internal: the service failed (no shelf)', stack: '    at handle (main.ts:3:9)\n', version: 'ab'.repeat(32), hash: 'cd'.repeat(32), empty: '' } })
  expect(summaryOf(entry)).toBe('no shelf  hash=cdcdcdcdcdcd')
  expect(entry.version).toHaveLength(64)
})

it.each([
  ['outgoing_failed: erp: TCP failed: dial tcp 127.0.0.1:9', 'A call to a remote system failed.'],
  ['dial tcp 127.0.0.1:9', ''],
])('has the raw error %s only in the expanded entry', (error, summary) => {
  const entry = entryOf({ message: 'failed', fields: { error } })
  expect([summaryOf(entry), entry.fields]).toEqual([summary, [['error', error]]])
})

it('labels definitions, and has a reason only in the expanded entry', () => {
  expect(summaryOf(entryOf({ message: 'messages are waiting', fields: { channel: 'orders', outgoing: 'erp', reason: 'dial tcp' } }))).toBe('Channel orders  Connection erp')
})

it('finds only places in the source of a package', () => {
  const frames = ['    at handle (src/my orders.ts:12:5)', '    at main.py:7', '    at map (native)', '\t/usr/lib/go/src/runtime/panic.go:783 +0x132', '    at load (/usr/lib/python3/json.py:1)']
  expect(frames.map(placeIn)).toEqual(['src/my orders.ts:12:5', 'main.py:7', undefined, undefined, undefined])
})

it('counts every line in a bar, starting at the oldest line', () => {
  const line = (ms: number, level = 'info') => ({ at: new Date(ms).toISOString(), level })
  expect(histogramOf([line(1500), line(1400, 'error'), line(3000, 'warn')])).toEqual({ edges: [1400, 2000, 3000, 4000], error: [1, 0, 0], warn: [0, 0, 1], other: [1, 0, 0] })
  expect(histogramOf([line(0), line(3e11)]).edges.length).toBeLessThan(64)
})

it('an excerpt says that it is incomplete', () => {
  expect([excerpt('x'.repeat(500)).at(-1), excerpt('x'.repeat(501)).at(-1)]).toEqual(['x', '…'])
})
