import { expect, it } from 'vitest'
import { clusterHealth } from './findings'
import type { ClusterHealth, Connection, Status } from './types'

const since = '2026-01-01T00:00:00Z'
const status = (more: Partial<Status> = {}): Status => ({
  cluster: 'plant', revision: 1, nodes: { up: 3, down: 0, unknown: 0 }, level: true, odb: { kind: 'sqlite', state: 'up', since }, problems: 0, version: '1', ...more,
})
const requests = (count: number, failed: number, refused = 0): Partial<Status> => ({
  requests: { coverage: { nodes: 1, of: 1, missing: [] }, recent: { seconds: 60, count, errors: failed, failed, refused, per_second: 0, errors_per_second: 0, mean_ms: 0, p50_ms: 0, p95_ms: 0, p99_ms: 0 } },
})
const erp: Connection = { name: 'erp', type: 'http', enabled: true, state: 'down', since }

it('uses only the health model of a server that has one', () => {
  const health: ClusterHealth = { state: 'ok', findings: [] }
  expect(clusterHealth(status({ health, connections_down: [erp], ...requests(10, 10) }))).toBe(health)
})

it.each<[string, Partial<Status>, string, string[]]>([
  ['no traffic', requests(0, 0), 'ok', []],
  ['under 1% failures', requests(1000, 9), 'ok', []],
  ['1% failures', requests(1000, 10), 'warning', ['error_rate']],
  ['client errors', requests(100, 0, 100), 'ok', []],
  ['a connection that is down', { connections_down: [erp], problems: 2 }, 'critical', ['connection_down', 'problems']],
  ['a node that is down', { nodes: { up: 2, down: 1, unknown: 0 } }, 'critical', ['nodes_down']],
  ['an unavailable ODB', { odb: { kind: 'postgres', state: 'down', since } }, 'critical', ['odb']],
])('derives the health of an earlier release with %s', (_, more, state, conditions) => {
  const health = clusterHealth(status(more))
  expect([health.state, health.findings.map((one) => one.condition)]).toEqual([state, conditions])
})
