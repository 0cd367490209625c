import { expect, it } from 'vitest'
import type { Cluster, TodoItem } from '../../api/types'
import { actionOf } from './action'
import { causeOf, titleOf } from './describe'

const unresolved = { condition: 'unresolved', kind: 'service', name: 'a/b' }
const cluster = (role: string) => ({ id: 'x', signed_in_as: 'ada', role, status: { status: { health: { findings: [unresolved] } } } }) as Cluster

it.each([
  ['operator', 'unresolved', 'service', 'a/b', 'messages?view=groups&service=a%2Fb'],
  ['viewer', 'unresolved', 'service', 'a/b', 'services/a%2Fb'],
  ['operator', 'error_rate', 'service', 'a/b', 'messages?view=groups&service=a%2Fb'],
  ['operator', 'error_rate', 'channel', 'in', 'messages?outcome=failed&last=1h&channel=in'],
  ['operator', 'unresolved', 'channel', 'in', 'messages?unresolved=true&channel=in'],
  ['viewer', 'node_down', 'node', 'n1', 'nodes/node/n1'],
  ['admin', 'backup_age', 'cluster', 'plant', 'backup'],
  ['admin', 'backup_failed', 'backup', 'nightly', 'backup'],
  ['admin', 'backup_local', 'backup', 'nightly', 'd/backup/nightly'],
  ['operator', 'backup_failed', 'backup', 'nightly', 'd/backup/nightly'],
  ['operator', 'backup_age', 'cluster', 'plant', 'odb'],
  ['viewer', 'inactive', 'clock', 'n1', 'nodes'],
  ['viewer', 'from_a_later_release', 'outgoing', 'erp', 'd/outgoing/erp'],
])('leads the %s from %s of %s %s to %s', (role, condition, kind, name, path) => {
  expect(actionOf(cluster(role), { condition, kind, name, message: '' }).to).toBe(`#/c/x/${path}`)
})

it.each([
  ['certificate', -0.5, 'Certificate of web has expired'],
  ['certificate', 0.5, 'Certificate of web expires within a day'],
  ['certificate', 1.9, 'Certificate of web expires in 1 day'],
  ['error_rate', 0.2, 'web: 1% of calls fail'],
  ['from_a_later_release', 1, 'the message of the server'],
])('describes %s with the value %d', (condition, value, title) => {
  expect(titleOf({ condition, kind: 'certificate', name: 'web', value, message: 'the message of the server' })).toBe(title)
})

it.each([
  ['connection_down', 'erp: connection refused', 'connection refused'],
  ['connection_missing', 'the connection "db" does not exist', 'the connection "db" does not exist'],
  ['job_late', 'no leader', 'The message. · no leader'],
])('the cause of %s does not repeat the title', (condition, detail, cause) => {
  expect(causeOf({ condition, kind: 'outgoing', name: 'erp', message: 'The message.', detail })).toBe(cause)
})

it('leads from an open decision to To do', () => {
  expect(actionOf(cluster('operator'), { ...unresolved, condition: 'decision_needed', message: '' }).to).toBe('#/todo?cluster=x&service=a%2Fb')
})

it('names the planned work of a node', () => {
  expect(titleOf({ condition: 'node_down', kind: 'node', name: 'b', planned: 'upgrade', message: '' })).toBe('Node b is being upgraded')
})

it.each([
  ['rejected_records', 'correct', 'Correct', '#/todo?cluster=x&service=a%2Fb'],
  ['outcome', 'settle', 'Settle', '#/todo?cluster=x&service=a%2Fb'],
  ['failed_messages', 'resend', 'Resend', '#/todo?cluster=x&service=a%2Fb'],
  ['failed_messages', 'fix', 'Review and fix', '#/c/x/messages?view=groups&service=a%2Fb'],
])('the action for unresolved messages follows the cause %s, %s', (kind, action, label, to) => {
  expect(actionOf(cluster('operator'), { ...unresolved, message: '' }, [{ kind, action, service: 'a/b' } as TodoItem])).toEqual({ label, to })
})

it('does not suggest a backup for a schedule that a restore has paused', () => {
  expect(actionOf(cluster('admin'), { condition: 'backup_failed', kind: 'backup', name: 'nightly', message: '', cause: { code: 'restored_schedule' } }).label).toBe('Review the schedule')
})
