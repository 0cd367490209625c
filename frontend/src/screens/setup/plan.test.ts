import { expect, it } from 'vitest'
import type { Cluster, SetupHost } from '../../api/types'
import { commandOf, emptyPlan, missingSteps, needsRoot, type Plan, proposedCluster, requestOf } from './plan'

const isComplete = (plan: Plan, on: SetupHost): boolean => missingSteps(plan, on).length === 0

const host: SetupHost = { name: 'h', version: '1', platform: 'linux/amd64', settings: {}, fixed: ['control'], backup_bytes: 0 }
const filled: Plan = {
  ...emptyPlan, odb: 'server', dsn: 'postgres://u:hunter2@db/x', password: 'correct horse', repeated: 'correct horse', passphrase: 'phrase', replaces: 'lost',
  settings: { cluster: 'acme', name: ' new ', control: ':1', network: '', floating_address: '10.0.0.9/24' },
}

it('sends only what belongs to the chosen action', () => {
  expect(requestOf(filled, host, '')).toEqual({ action: 'init', password: 'correct horse', settings: { cluster: 'acme', name: 'new', odb: filled.dsn, floating_address: '10.0.0.9/24' } })
  expect(requestOf({ ...filled, action: 'replace' }, host, 'sbj_x')).toEqual({ action: 'join', token: 'sbj_x', replace: true, settings: { name: 'lost' } })
  expect(requestOf({ ...filled, action: 'restore', odb: 'replicated', settings: {} }, host, '')).toEqual({ action: 'restore', paused: true, start_tunnels: false, passphrase: 'phrase', settings: { odb: 'replicated' } })
})

it('keeps secrets out of the command', () => {
  expect(commandOf(filled, host).join(' ')).not.toMatch(/hunter2|horse/)
})

it('requires the input of each action', () => {
  expect(isComplete(filled, host)).toBe(true)
  for (const change of [{ repeated: 'other' }, { dsn: ' ' }, { action: 'join' }, { action: 'restore' }] as const) expect(isComplete({ ...filled, ...change }, host)).toBe(false)
})

it('recognizes settings that need root', () => {
  const cases: Record<string, string>[] = [{ traffic: ':443' }, { floating_address: '10.0.0.9/24' }, { traffic: ':0', control: '[::1]:8183' }, {}]
  expect(cases.map(needsRoot)).toEqual([true, true, false, false])
})

it('restores paused by default, and asks about tunnels', () => {
  const plan = { ...filled, action: 'restore', file: new File([], 'a.sbx') } as const
  expect(isComplete(plan, host)).toBe(false)
  expect(isComplete({ ...plan, tunnels: 'wait' }, host)).toBe(true)
  expect(isComplete({ ...plan, tunnels: 'wait', paused: false }, host)).toBe(false)
  expect(requestOf({ ...plan, tunnels: 'start' }, host, '')).toMatchObject({ paused: true, start_tunnels: true })
  expect(requestOf({ ...plan, tunnels: 'start', paused: false }, host, '')).not.toHaveProperty('start_tunnels')
})

it('restores a test copy unless the host replaces the cluster', () => {
  const plan = { ...filled, action: 'restore' } as const
  expect(requestOf(plan, host, '')).not.toHaveProperty('replace_cluster')
  expect(requestOf({ ...plan, replaceCluster: true }, host, '')).toMatchObject({ replace_cluster: true })
  expect(commandOf({ ...plan, replaceCluster: true }, host)).toContain('--replace-cluster')
})

it('says what a restore lacks, and which name is invalid', () => {
  expect(missingSteps({ ...emptyPlan, action: 'restore' }, host)).toEqual(['setup.missing.file', 'setup.missing.passphrase', 'setup.missing.tunnels'])
  expect(missingSteps({ ...filled, settings: { cluster: 'Köln', name: 'Node 1' } }, host)).toEqual(['setup.missing.cluster', 'setup.missing.name'])
  expect(missingSteps({ ...filled, action: 'join', cluster: 'a', settings: { cluster: 'Köln' } }, host)).toEqual([])
})

it('proposes a saved cluster that the host can reach', () => {
  const saved = [['local', 'https://127.0.0.1:8183', 'up'], ['old', 'https://a:8183', 'down'], ['site', 'https://b:8183', 'up']].map(([id, url, state]) => ({ id, urls: [url], state }) as Cluster)
  expect([proposedCluster(saved, ''), proposedCluster(saved, 'old'), proposedCluster([], '')]).toEqual(['site', 'old', ''])
})
