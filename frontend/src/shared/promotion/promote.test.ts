// The rules that decide what a promotion contains. e2e/promotion.mjs runs them against real clusters.
import { describe, expect, it } from 'vitest'
import type { Definition, ServiceCall } from '../../api/types'
import { keyOf } from '../changes/groups'
import { fieldsOf } from '../form/model'
import { adapt } from './adapt'
import { type Answers, inputText, noAnswers, parseInput } from './answers'
import { closureOf } from './dependencies'
import { referencesOf } from './spec'

const text = { type: 'string' }
const secret = { 'x-secret': true }
const outgoing = fieldsOf({
  properties: {
    type: { ...text, default: 'http' }, url: { ...text, 'x-when': { field: 'type', in: ['http'] } }, host: text, timeout: text, allow: { type: 'array', items: text },
    security: { ...text, 'x-ref': 'security' }, password: secret, payload: {},
    headers: { 'type': 'object', 'additionalProperties': text, 'x-secret-names': 'key' },
    tls: { type: 'object', properties: { key: secret, server_name: text } },
    routes: { type: 'array', items: { type: 'object', properties: { service: { ...text, 'x-ref': 'service' } } } },
  },
})
const one = (key: string, spec: unknown): Definition => ({ id: key, kind: key.split('/')[0] ?? '', name: key.split('/')[1] ?? '', version: 1, revision: 1, spec, updated: '' })
const sealed = (by: string) => ({ ref: `sealed:o1.${by}.x` })
const adapted = (source: unknown, target: unknown, answers: Partial<Answers> = {}) =>
  adapt(outgoing, one('outgoing/erp', source), target === undefined ? undefined : one('outgoing/erp', target), { ...noAnswers, ...answers })

describe('secrets', () => {
  it('of the target are retained, whatever the source has and the user has entered', () => {
    const target = { password: sealed('prod'), headers: { Key: 'env:PROD' }, tls: { key: sealed('prod') } }
    const result = adapted({ password: { ref: 'env:TEST' }, headers: { Key: sealed('test').ref } }, target, { secrets: { 'outgoing/erp#/password': { source: 'clear', text: 'typed' } } })
    expect(result.spec).toEqual(target)
    expect(result.secrets).toEqual([])
  })
  it('that the target lacks are required, and ciphertext is never sent', () => {
    const result = adapted({ password: sealed('test'), headers: { Key: sealed('test').ref, Tenant: sealed('test').ref } }, undefined)
    expect(result.secrets.map((need) => need.answered)).toEqual([false, false, false])
    expect(JSON.stringify(result)).not.toContain('sealed:')
  })
  it('are written in the form of their place, and a reference is proposed', () => {
    const secrets = { 'outgoing/erp#/headers/Key': { source: 'env', text: 'KEY' }, 'outgoing/erp#/headers/Tenant': { source: 'clear', text: 'acme' } }
    const result = adapted({ password: { ref: 'file:/run/a:b' }, headers: { Key: sealed('test').ref, Tenant: sealed('test').ref } }, {}, { secrets })
    expect(result.spec).toEqual({ password: { ref: 'file:/run/a:b' }, headers: { Key: 'env:KEY', Tenant: 'secret:acme' } })
    expect(result.secrets.every((need) => need.answered)).toBe(true)
  })
  it('are not required for a deselected field', () => {
    expect(adapted({ password: sealed('test') }, {}, { selected: { 'outgoing/erp#/password': false } })).toMatchObject({ spec: {}, secrets: [] })
  })
})

describe('addresses', () => {
  const source = { url: 'http://test', allow: ['127.0.0.1'], timeout: '7s' }
  it('of the target are retained unless selected, also if they are unset or bound', () => {
    expect(adapted(source, { url: 'http://prod' }).spec).toEqual({ url: 'http://prod', timeout: '7s' })
    expect(adapted(source, { url: { var: 'url' }, allow: ['10.0.0.1'] }).spec).toEqual({ url: { var: 'url' }, allow: ['10.0.0.1'], timeout: '7s' })
    expect(adapted(source, { url: 'http://prod' }, { selected: { 'outgoing/erp#/url': true, 'outgoing/erp#/timeout': false } }).spec).toEqual({ url: 'http://test' })
  })
  it('are replaced by a binding', () => {
    expect(adapted({ url: { var: 'url' } }, { url: 'http://prod' })).toMatchObject({ spec: { url: { var: 'url' } }, addresses: [] })
  })
  it('that are new can be changed or cleared', () => {
    const result = adapted(source, undefined, { values: { 'outgoing/erp#/url': 'http://prod', 'outgoing/erp#/allow': '' } })
    expect(result.addresses.map((address) => address.text)).toEqual(['http://test', '127.0.0.1'])
    expect(result.spec).toEqual({ url: 'http://prod', timeout: '7s' })
  })
  it('are dropped if the new type has no such field', () => {
    const result = adapted({ type: 'sql', host: 'test' }, { url: 'http://prod' })
    expect(result.spec).toEqual({ type: 'sql', host: 'test' })
    expect(result.addresses.map((address) => address.id)).toEqual(['outgoing/erp#/host'])
    expect(result.fields.every((field) => field.selected)).toBe(true)
  })
})

it.each([[8, 8], [true, true], ['8', '8'], [['a', 'b'], ['a', 'b']], [['a,b'], ['a,b']], [[1, 2], [1, 2]]])('input retains the type of %j', (value, want) => {
  expect(parseInput(inputText(value), value)).toEqual(want)
})

it('finds references and bindings, but not data that resembles a binding', () => {
  expect(referencesOf(outgoing, { url: { var: 'a' }, security: 's', headers: { var: 'header', Site: { var: 'b' } }, payload: { var: 'data' }, routes: [{ service: 'x' }] }))
    .toEqual(['variable/a', 'security/s', 'variable/b', 'service/x'])
})

describe('dependencies', () => {
  const call = (kind: string, name: string): ServiceCall => ({ kind, name, file: 'main.ts', line: 1, column: 1 })
  const calls: Record<string, ServiceCall[]> = { a: [call('service', 'c'), call('topic', 't')], b: [call('sql', 'gone')], c: [call('service', 'a'), call('http', 'erp')] }
  const source = [
    one('service/a', { hash: '1' }), one('service/b', { hash: '1' }), one('service/c', { hash: '2' }), one('service/d', { hash: '2' }),
    one('outgoing/erp', { security: 'login', timeout: '1s' }), one('security/login', {}), one('channel/sub', { topic: { name: 't' } }), one('channel/other', { topic: { name: 'u' } }),
  ]
  const closure = (target: Definition[], selected = {}) => closureOf(
    ['service/a'], { source: new Map(source.map((d) => [keyOf(d), d])), target: new Map(target.map((d) => [keyOf(d), d])), fields: new Map([['outgoing', outgoing]]) },
    (service) => Promise.resolve(calls[service.name]), { ...noAnswers, selected },
  )
  it('follow cycles, packages and topics, and report what cannot be resolved', async () => {
    const { dependencies, warnings } = await closure([])
    expect(dependencies.map((d) => d.key).sort()).toEqual(['channel/sub', 'outgoing/erp', 'security/login', 'service/b', 'service/c', 'service/d'])
    expect(warnings).toEqual([expect.stringContaining('outgoing/gone'), expect.stringContaining('code of d')])
  })
  it('are found behind a definition that the target already has', async () => {
    expect((await closure(source.filter((d) => d.name !== 'login'))).dependencies.map((d) => d.key)).toEqual(['security/login'])
  })
  it('include the user config of a Zato package, and the clients that pull its topics', async () => {
    const zato = [
      one('service/z', { hash: '3', package: 'shop' }), one('userconfig/shop.a', { package: 'shop' }), one('userconfig/crm.a', { package: 'crm' }),
      one('pubsub/erp', { topics: ['/Orders/new'] }), one('pubsub/other', { topics: ['orders'] }),
    ]
    const sides = { source: new Map(zato.map((d) => [keyOf(d), d])), target: new Map(), fields: new Map() }
    const { dependencies } = await closureOf(['service/z'], sides, () => Promise.resolve([call('topic', 'orders-new')]), noAnswers)
    expect(dependencies.map((d) => [d.key, d.optional])).toEqual([['userconfig/shop.a', false], ['pubsub/erp', true]])
  })
  it('can be deselected only if the target works without them', async () => {
    const none = Object.fromEntries(source.map((d) => [keyOf(d), false]))
    const { definitions } = await closure([one('service/b', { hash: '0' }), one('outgoing/erp', {})], none)
    expect(definitions.map(keyOf).sort()).toEqual(['service/a', 'service/b', 'service/c', 'service/d'])
  })
})
