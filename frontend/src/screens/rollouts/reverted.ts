// Records in the stored promotions what was reverted, or applied again, elsewhere: under Drift or History, or with a command.
import { type QueryClient, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { isReadable } from '../../api/reachability'
import { currentRuns } from '../../api/rolloutRuns'
import { isRevertible, rolloutsQuery } from '../../api/rollouts'
import type { Cluster, Rollout, RolloutTarget } from '../../api/types'
import { progressOf } from './runs'

/** Asks one cluster at a time, because they can share a promotion. After a failure, the next visit asks again. */
export async function recordReverts(queries: QueryClient, clusters: readonly string[]): Promise<void> {
  for (const cluster of clusters) await recordRevertsOf(queries, cluster).catch(() => undefined)
}

async function recordRevertsOf(queries: QueryClient, cluster: string): Promise<void> {
  const isActive = (target: RolloutTarget) => target.cluster === cluster && isRevertible(target)
  const isOwn = (target: RolloutTarget) => target.cluster === cluster && target.before !== undefined
  const promotions = async () => (await queries.query({ ...rolloutsQuery, staleTime: 'static' })).filter((one) => one.source && !currentRuns().has(one.id) && one.targets.some(isOwn))
  if ((await promotions()).length === 0) return
  const { reverted = [], reapplied = [] } = await api.drift(cluster, {}, {})
  const isReverted = (target: RolloutTarget) => isActive(target) && reverted.includes(target.revision ?? 0)
  const record = (now: Rollout): Rollout => ({
    ...now, reverting: true, targets: now.targets.map((one) => (isReverted(one) ? { ...one, state: 'rolled_back', detail: '', checkpoint: '' } : one)),
  })
  const isReapplied = (target: RolloutTarget) => isOwn(target) && !isActive(target) && reapplied.includes(target.revision ?? 0)
  const restore = (now: Rollout): Rollout => {
    const targets = now.targets.map((one) => (isReapplied(one) ? { ...one, state: 'done', detail: '' } : one))
    return { ...now, targets, reverting: targets.some((one) => one.state === 'rolled_back') }
  }
  for (const rollout of await promotions()) {
    if (rollout.targets.some(isReapplied)) await progressOf(rollout, queries).update(restore)
    if (rollout.targets.some(isReverted)) await progressOf(rollout, queries).update(record)
  }
}

/** Asks the available clusters again whenever `view` changes. */
export function useRecordedReverts(clusters: readonly Cluster[], view: string): void {
  const ids = clusters.filter(isReadable).map((one) => one.id)
  useQuery({ queryKey: ['recorded reverts', ids, view], staleTime: 0, gcTime: 0, queryFn: ({ client }) => recordReverts(client, ids).then(() => null) })
}
