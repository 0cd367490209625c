import { expect, it } from 'vitest'
import { ApiError } from '../../api/http'
import { CauseCode, type Cluster, type Rollout } from '../../api/types'
import { Progress } from './progress'
import { candidatesOf } from './Review'
import { runWaves } from './waves'

const cluster = (id: string, remote: boolean) =>
  ({ id, name: id, state: 'up', signed_in_as: 'ada', role: 'admin', unsupported: { version: '1', next: '3', remote_upgrade: remote } }) as Cluster
const clusters = [cluster('remote', true), cluster('manual', false)]
const upgrade: Rollout = { id: 'r', version: 1, created: '', name: 'r', observe_seconds: 0, targets: clusters.map(({ id }) => ({ cluster: id, name: id, wave: 1, state: 'pending' })) }
const promotion: Rollout = { ...upgrade, source: { cluster: 'test', revision: 1, keys: [] } }

it('upgrades an unsupported cluster if its release allows it, and promotes nothing to it', () => {
  const obstacles = (rollout: Rollout) => candidatesOf({ rollout, clusters }, 'admin').map((one) => one.obstacle)
  expect(obstacles(upgrade)).toEqual([undefined, expect.stringContaining('upgrade it on each host')])
  expect(obstacles(promotion)).toEqual(['Upgrade this cluster first.', 'Upgrade this cluster first.'])
})

it('leaves a cluster pending if the app rejects its release during the run', async () => {
  const diagnosis = { code: CauseCode.UnsupportedRelease, params: { name: 'remote', version: '1' } }
  const step = () => Promise.reject(new ApiError({ type: '', title: 'Forbidden', status: 403, code: 'unsupported_release', diagnosis }))
  const progress = new Progress(promotion, (next) => Promise.resolve(next))
  await runWaves(progress, new Map([['remote', step]]), new AbortController().signal)
  expect(progress.target('remote')).toMatchObject({ state: 'pending', detail: 'remote runs release 1, which this app does not manage. Upgrade this cluster first.' })
})
