import { expect, it } from 'vitest'
import type { Finding, FlowEdge, FlowNode } from '../../api/types'
import { messagesOf, messagesOn } from './describe'
import { type Filter, partOf } from './filter'
import { type Card, cardHeight, pathOf } from './geometry'
import { graphOf } from './graph'
import { layoutOf } from './layout'

type Path = [ids: string, traffic?: Partial<FlowEdge>]

/** Builds a graph from paths such as "channel/a service/a outgoing/db". */
function graph(paths: Path[], more: Record<string, Partial<FlowNode>> = {}, findings: Partial<Finding>[] = []) {
  const edges = paths.flatMap(([ids, traffic]) => ids.split(' ').flatMap((from, i, all) => all.slice(i + 1, i + 2).map((to) => ({ from, to, origin: 'code', ...traffic }))))
  const traffic = new Map(edges.flatMap(({ from, to, count = 0, failed = 0 }) => [from, to].map((id) => [id, { count, failed }] as const)))
  const nodes = [...new Set([...traffic.keys(), ...Object.keys(more)])].map((id) => ({ kind: id.split('/')[0] ?? '', name: id.split('/')[1] ?? '', ...traffic.get(id), ...more[id] }))
  return graphOf({ nodes, edges }, findings as Finding[])
}

const shop: Path[] = [['channel/a service/a outgoing/db'], ['channel/b service/b outgoing/db', { count: 5, failed: 2 }], ['job/c service/c topic/t channel/d service/d']]
const shown = (of: ReturnType<typeof graph>, filter: Partial<Filter>) => partOf(of, { limit: 150, ...filter }).elements.map((one) => one.id).sort().join(' ')
const many = (n: number) => graph(Array.from({ length: n }, (_, i): Path => [`channel/c${i} service/s${i} outgoing/db`, { count: i, failed: Number(i === 3) }]))
const overlap = (a: Card, b: Card) => a !== b && a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + cardHeight && b.y < a.y + cardHeight

it('focuses on upstream and downstream, without the other users of a connection', () => {
  expect(shown(graph(shop), { focus: 'service/a' })).toBe('channel/a outgoing/db service/a')
  expect(shown(graph(shop), { focus: 'topic/t' })).toBe('channel/d job/c service/c service/d topic/t')
  expect(shown(graph(shop), { search: 'DB' })).toBe('channel/a channel/b outgoing/db service/a service/b')
  expect(shown(graph(shop), { focus: 'service/gone' })).toBe('')
})

it('selects the flows that fail, and all users of a connection that is down', () => {
  expect(shown(graph(shop), { problems: true })).toBe('channel/b outgoing/db service/b')
  expect(shown(graph(shop, {}, [{ kind: 'outgoing', name: 'db' }]), { problems: true })).toBe('channel/a channel/b outgoing/db service/a service/b')
  expect(shown(graph([['service/x outgoing/typo'], ['service/y outgoing/db']], { 'outgoing/typo': { undefined: true } }), { problems: true })).toBe('outgoing/typo service/x')
})

it('hides built-in services unless they are used or asked for', () => {
  const all = graph([['channel/a service/used']], { 'service/used': { built_in: true }, 'service/echo': { built_in: true } })
  expect(shown(all, {})).toBe('channel/a service/used')
  expect(shown(all, { builtIn: true })).toContain('service/echo')
  expect(shown(all, { search: 'echo' })).toBe('service/echo')
})

it('starts a large map with complete failing and busy flows', () => {
  const all = many(500)
  expect(partOf(all, { limit: 7 })).toMatchObject({ total: 1001, truncated: true })
  expect(shown(all, { limit: 7 })).toBe('channel/c3 channel/c498 channel/c499 outgoing/db service/s3 service/s498 service/s499')
})

it('repeats a widely shared connection, and no cards overlap', () => {
  const { cards } = layoutOf(partOf(many(20), { limit: 150 }))
  expect(cards.filter((card) => card.element === 'outgoing/db')).toHaveLength(20)
  expect(cards.filter((a) => cards.some((b) => overlap(a, b)))).toEqual([])
})

it('lays out a densely connected component without overlaps', () => {
  const mesh = graph(Array.from({ length: 45 }, (_, i): Path => [`service/s${(i + 1) % 45} service/s${i} service/s${(7 * i + 2) % 45}`]))
  const { cards, routes } = layoutOf(partOf(mesh, { limit: 150 }))
  expect(cards).toHaveLength(45)
  expect(routes.length).toBeGreaterThan(80)
  expect(cards.filter((a) => cards.some((b) => overlap(a, b)))).toEqual([])
  expect(routes.map(pathOf).filter((path) => /NaN|Infinity/.test(path))).toEqual([])
})

it('runs from left to right when a connection is both source and target, and draws cycles', () => {
  const { routes } = layoutOf(partOf(graph([['outgoing/ftp channel/in service/s outgoing/ftp']]), { limit: 150 }))
  expect(routes.map((route) => route.from.x < route.to.x)).toEqual([true, true, true])
  const cycles = layoutOf(partOf(graph([['service/a service/b service/a service/a'], ['service/z service/z']]), { limit: 150 }))
  expect(cycles.routes.map(pathOf).filter((path) => /NaN|Infinity/.test(path))).toEqual([])
  expect(cycles.routes).toHaveLength(4)
})

it('leads from every element and edge to its messages', () => {
  const { elements, edges } = graph([['outgoing/in channel/c service/a service/b topic/t'], ['job/j service/a']])
  expect(Object.fromEntries([...elements].map(([id, one]) => [id, messagesOf(one)]))).toEqual({
    'source/in': { channel: 'c' }, 'channel/c': { channel: 'c' }, 'service/a': { service: 'a' }, 'service/b': { invoked: 'b' }, 'topic/t': { outgoing: 't' }, 'job/j': { job: 'j' },
  })
  expect([...edges.values()].map(messagesOn)).toEqual([{ channel: 'c' }, { channel: 'c' }, { service: 'a', invoked: 'b' }, { invoked: 'b', outgoing: 't' }, { job: 'j' }])
})

it('selects the messages of all channels of a source, and of no others', () => {
  const source = graph([['outgoing/in channel/a'], ['outgoing/in channel/b'], ['outgoing/other channel/c']]).elements.get('source/in')
  expect(source && messagesOf(source)).toEqual({ channel: 'a,b' })
})
