import { expect, it } from 'vitest'
import { servicesOf } from '../../../shared/activity/summary'
import { check } from '../../../shared/form/check'
import { fieldsOf } from '../../../shared/form/model'
import { acceptsSend } from '../../../shared/send/message'
import { t } from '../../../text'
import { clientConfiguration } from './client'
import { listedTools } from './listed'
import { propertiesOf } from './schema'

it('an MCP channel has tools instead of a service', () => {
  const spec = { body: 'mcp', mcp: { tools: [{ service: 'a', read_only: true }, { service: 'b' }, null] } }
  expect([servicesOf(spec), servicesOf({ service: 'c' }), servicesOf(undefined)]).toEqual([['a', 'b'], ['c'], []])
  expect(listedTools(spec).map(({ readOnly }) => readOnly)).toEqual([true, false, false])
  expect(acceptsSend(spec)).toBe(false)
  const fields = fieldsOf({ properties: { body: { type: 'string', default: 'auto' }, service: { 'type': 'string', 'x-required': true, 'x-show': { field: 'body', in: ['mcp'], not: true } } } })
  expect(check(fields, spec, t)).toEqual([])
  expect(check(fields, {}, t).map(({ pointer }) => pointer)).toEqual(['/service'])
})

it.each([
  [undefined, undefined],
  [{ type: 'apikey', key: { ref: 'sealed:x' } }, { 'X-API-Key': 'YOUR_API_KEY' }],
  [{ type: 'apikey', header: 'Authorization', prefix: 'Bearer' }, { Authorization: 'Bearer YOUR_API_KEY' }],
  [{ type: 'jwt' }, { Authorization: 'Bearer YOUR_TOKEN' }],
  [{ username: 'ann' }, { Authorization: 'Basic BASE64_OF_USERNAME:PASSWORD' }],
])('the client configuration for %j has a placeholder', (security, headers) => {
  expect(JSON.parse(clientConfiguration('shop.agents', 'https://shop.example/mcp', security))).toEqual({ mcpServers: { 'shop-agents': { type: 'http', url: 'https://shop.example/mcp', headers } } })
})

it('lists nested properties, and ends in a recursive schema', () => {
  const line = { type: 'object', required: ['sku'], properties: { sku: { type: 'string', description: 'The article.' }, unit: { enum: ['kg', 'l'] } } }
  expect(propertiesOf({ $defs: { line }, properties: { lines: { type: 'array', items: { $ref: '#/$defs/line' } } } })).toEqual([
    { path: 'lines', type: 'array', required: false, description: '' },
    { path: 'lines[].sku', type: 'string', required: true, description: 'The article.' },
    { path: 'lines[].unit', type: '"kg" | "l"', required: false, description: '' },
  ])
  expect(propertiesOf({ properties: { next: { $ref: '#' } } }).at(-1)?.path).toBe('next.next.next.next')
})
