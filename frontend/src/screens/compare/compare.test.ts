import { expect, it } from 'vitest'
import type { Definition, IntegrationSummary } from '../../api/types'
import { fieldsOf } from '../../shared/form/model'
import { within } from '../../testkit'
import { compareStates, withIntegrations } from './compare'
import { selectionOf } from './outcome'

const one = (name: string, spec: unknown, kind = 'outgoing'): Definition => ({ id: kind + name, kind, name, version: 1, revision: 1, spec, updated: '2026-01-01T00:00:00Z' })
const sealed = (text: string) => ({ ref: 'sealed:o1.' + text })
const fields = new Map([['outgoing', fieldsOf({ properties: { url: { type: 'string' }, password: { 'x-secret': true } } })]])

it('lists differences first, from the target\'s value to the source\'s', () => {
  const a = [one('same', { url: 'x' }), one('changed', { url: 'a' }), one('mine', {})]
  const b = [one('same', { url: 'x' }), one('changed', { url: 'b' }), one('theirs', {})]
  const rows = compareStates(a, b, fields)
  expect(rows.map((row) => [row.name, row.is])).toEqual([['changed', 'differs'], ['mine', 'onlyA'], ['theirs', 'onlyB'], ['same', 'same']])
  expect(rows[0]?.diff).toEqual([{ pointer: '/url', before: 'b', after: 'a' }])
})

it('ignores secrets and the values of variables between clusters, but not between revisions', () => {
  const a = [one('p', { password: sealed('abc') }), one('v', { value: 'test' }, 'variable')]
  const b = [one('p', { password: { ref: 'env:P' } }), one('v', { value: 'prod' }, 'variable')]
  expect(compareStates(a, b, fields).map((row) => [row.is, row.secrets])).toEqual([['same', 1], ['same', 0]])
  const revisions = compareStates(a, b, fields, true)
  expect(revisions.map((row) => row.is)).toEqual(['differs', 'differs'])
  expect(JSON.stringify(revisions.map((row) => row.diff))).not.toContain('abc')
})

it('reports a binding to another variable', () => {
  expect(compareStates([one('p', { url: { var: 'a' } })], [one('p', { url: { var: 'b' } })], fields)[0]?.diff).toEqual([{ pointer: '/url', before: { var: 'b' }, after: { var: 'a' } }])
})

it('compares 5,000 definitions without a noticeable delay', () => {
  const many = (x: string) => Array.from({ length: 5000 }, (_, i) => one(`n${i}`, { url: `http://${x}/${i}`, password: sealed(x) }))
  expect(within(5000, () => compareStates(many('a'), many('b'), fields)).length).toBe(5000)
})

it('lists an integration as one row, which promotes all its parts', () => {
  const service = one('stock.load', { package: 'stock' }, 'service')
  const a = [service, one('stock', { path: '/new' }, 'channel'), one('db', {})]
  const integrations = ['stock', 'later'].map((name) => ({ name, service: `${name}.load`, sources: [{ definition: `channel/${name}` }] }) as IntegrationSummary)
  const against = (b: Definition[]) => withIntegrations(compareStates(a, b, fields), integrations)
  expect(against([service, one('stock', { path: '/old' }, 'channel')]).map((row) => [row.kind, row.name, row.is])).toEqual([['integration', 'stock', 'differs'], ['outgoing', 'db', 'onlyA']])
  expect([[], a].map((b) => against(b).find((row) => row.parts)?.is)).toEqual(['onlyA', 'same'])
  expect(selectionOf(against([]).filter((row) => row.parts), undefined)).toBe('package/stock\nchannel/stock')
})
