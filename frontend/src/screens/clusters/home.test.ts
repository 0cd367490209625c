import { expect, it } from 'vitest'
import type { Cluster, Finding } from '../../api/types'
import { allFindings } from './allFindings'
import { chips } from './homeChips'
import { columnsOfHome } from './homeColumns'
import { connectLink } from './link'
import { severity } from './worst'

const at = '2026-01-01T00:00:00Z'
const cluster = (name: string, more: Partial<Cluster> = {}): Cluster => ({ id: name, name, urls: [], addresses: [], fingerprint: '', protected: false, read_only: false, state: 'up', since: at, signed_in_as: 'ada', ...more })
const finding: Finding = { rule: 'inactive', condition: 'inactive', severity: 'critical', kind: 'channel', name: 'orders', since: at, message: '' }
const status = (problems: number, level: boolean): NonNullable<Cluster['status']> => ({
  at, age_seconds: 0, nodes: [],
  status: {
    cluster: '', revision: 7, nodes: { up: 2, down: 1, unknown: 0 }, level, odb: { kind: 'sqlite', state: 'up', since: at }, problems, version: '1',
    requests: { coverage: { nodes: 2, of: 3, missing: ['c'] }, recent: { seconds: 60, count: 600, errors: 6, refused: 0, failed: 6, per_second: 10, errors_per_second: 0.1, mean_ms: 1, p50_ms: 1, p95_ms: 2, p99_ms: 12.5 } },
    health: { state: problems > 0 ? 'critical' : 'ok', findings: Array.from({ length: problems }, () => finding) },
    last_change: { revision: 7, at, by: 'ada' },
  },
})

it('counts only clusters in the summary', () => {
  const all = [cluster('a', { status: status(2, true) }), cluster('b', { state: 'down', status: status(3, false) }), cluster('c', { state: 'unknown', signed_in_as: '' })]
  const found = Object.fromEntries(chips(all).map((one) => [one.name, [one.n, one.rows.map((row) => row.id).join()]]))
  expect(found).toEqual({ down: [1, 'b'], unknown: [1, 'c'], critical: [1, 'a'], unsupported: [0, ''], warning: [0, ''], partners: [0, ''], level: [1, 'b'], drift: [0, ''], signedOut: [1, 'c'], ok: [0, ''] })
})

it('counts the clusters with a partner that is down', () => {
  const read = status(1, true)
  const off = cluster('a', { status: { ...read, status: { ...read.status, connections_down: [{ name: 'erp', type: 'http', enabled: true, state: 'down', since: at, error: 'refused', down_on: ['n1'] }] } } })
  expect(chips([off, cluster('b', { status: read })]).find((one) => one.name === 'partners')).toMatchObject({ n: 1, rows: [off] })
})

it('has a column for each figure, and none for what was never read', () => {
  const columns = new Map(columnsOfHome(() => undefined).map((column) => [column.id, column.value]))
  const read = cluster('a', { status: status(2, true) })
  const values = (row: Cluster) => ['nodes', 'findings', 'rate', 'errors', 'p99', 'revision', 'change', 'backup'].map((id) => columns.get(id)?.(row))
  expect(values(read)).toEqual([2, 2, 10, 0.1, 12.5, 7, at, undefined])
  expect(values(cluster('b'))).toEqual(Array(8).fill(undefined))
})

it('makes a link of what announced itself', () => {
  const link = connectLink({ name: 'a & b', urls: ['https://10.0.0.1:8183', 'https://[::1]:1'], fingerprint: 'sha256:ab' })
  const url = new URL(link)
  expect([url.searchParams.getAll('url'), url.searchParams.get('ca'), url.searchParams.get('cluster')]).toEqual([['https://10.0.0.1:8183', 'https://[::1]:1'], 'sha256:ab', 'a & b'])
})

it('does not count a stopped local cluster as down', () => {
  const stopped = cluster('local', { state: 'down', stopped: true })
  expect(chips([stopped]).filter((one) => one.n > 0)).toEqual([])
  expect(severity(stopped)).toBe(0)
})

it('does not show a cluster that needs a sign-in as up', () => {
  const state = columnsOfHome(() => undefined).find((column) => column.id === 'state')
  expect(state?.value(cluster('a', { signed_in_as: '', status: status(0, true) }))).toBe('Signed out')
  expect(state?.value(cluster('a', { signed_in_as: '', state: 'down' }))).toBe('Unreachable')
})

it('shows no cluster as healthy whose health it cannot read', () => {
  const old = cluster('old', { status: status(0, true), unsupported: { version: '1', next: '3', remote_upgrade: true } })
  const all = [cluster('healthy', { status: status(0, true) }), old, cluster('unread')]
  const state = columnsOfHome(() => undefined).find((column) => column.id === 'state')
  expect(all.map((one) => state?.value(one))).toEqual(['Healthy', 'Needs upgrade', 'Unknown'])
  expect(chips(all).filter((one) => one.n > 0).map((one) => [one.name, one.n])).toEqual([['unknown', 1], ['unsupported', 1], ['ok', 1]])
  expect(allFindings([old]).map((one) => one.title)).toEqual(['Upgrade this cluster first'])
  expect(severity(old)).toBeGreaterThan(0)
})
