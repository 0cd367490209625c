import { expect, it } from 'vitest'
import type { Finding, TodoItem } from '../api/types'
import { findingsByEntry, problemCount } from './badges'

const since = '2026-01-02T03:04:05Z'
const finding = (condition: string, kind: string, more: Partial<Finding> = {}): Finding => ({ rule: condition, condition, severity: 'warning', kind, name: 'x', since, message: '', ...more })
const all = ['messages', 'queues', 'services', 'd/channel', 'd/outgoing', 'd/certificate', 'jobs', 'nodes', 'balancer', 'odb', 'backup', 'keys']

function badged(one: Finding, visible: string[], seconds = 0): string[] {
  return [...findingsByEntry([one], new Set(visible), Date.parse(since) + 1000 * seconds)].filter(([, found]) => found.length > 0).map(([id]) => id)
}

it.each([
  ['connection_down', 'outgoing', 'd/outgoing'], ['error_rate', 'service', 'services'], ['error_rate', 'channel', 'd/channel'], ['unresolved', 'service', 'messages'],
  ['backlog', 'channel', 'queues'], ['job_failed', 'job', 'jobs'], ['disk', 'node', 'nodes'], ['certificate', 'node', 'keys'], ['certificate', 'certificate', 'd/certificate'],
  ['odb', 'cluster', 'odb'], ['backup_age', 'cluster', 'backup'], ['inactive', 'balancer', 'balancer'], ['redis', 'cluster', 'nodes'],
])('%s on a %s counts for %s', (condition, kind, entry) => {
  expect(badged(finding(condition, kind), all)).toEqual([entry])
})

it('falls back to an entry that the role may see', () => {
  expect(badged(finding('unresolved', 'service'), ['services'])).toEqual(['services'])
})

it('counts for Alerts only once the rule fires', () => {
  const down = finding('connection_down', 'outgoing', { for_seconds: 30 })
  expect(badged(down, ['alerts'], 29)).toEqual([])
  expect(badged(down, ['alerts'], 30)).toEqual(['alerts'])
  expect(badged({ ...down, no_alert: true }, ['alerts'], 30)).toEqual([])
})

it('counts each unknown outcome, but one alert for all', () => {
  const findings = [finding('unknown_outcome', 'service', { value: 6 }), finding('backlog', 'channel', { value: 9 })]
  const found = findingsByEntry(findings, new Set(['outcomes', 'queues', 'alerts']), 0)
  expect([...found.values()].map(problemCount)).toEqual([6, 1, 2])
})

it('counts for the rejected records also if files have failed', () => {
  const todo = [{ kind: 'rejected_records', service: 'x', count: 2 }] as TodoItem[]
  const counts = (value: number) => [...findingsByEntry([finding('unresolved', 'service', { value })], new Set(['rejected', 'messages']), 0, todo).values()].map(problemCount)
  expect([counts(2), counts(3)]).toEqual([[1, 0], [1, 1]])
})
