// The promotion of one cluster in a rollout, and the rollback of a cluster that cannot revert.
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Applied, Cluster, Merge, Rollout, RolloutTarget } from '../../api/types'
import { isConflict, rollBack } from '../../shared/changes/queries'
import { definitionLabel } from '../../shared/ui/kinds'
import { t } from '../../text'
import type { Prepared } from './merge'
import { isUnavailable, Postponed, type Progress } from './progress'
import type { Gate } from './rehearsalGate'
import type { Step } from './waves'

/** The reason in a cluster's history. Its suffix identifies the rollout. */
export const reasonOf = ({ name, id }: Rollout) => `${name} (rollout ${id.slice(0, 8)})`

/** A cluster of an older release may get its code and its definitions in separate revisions, so one revision does not prove that all arrived. */
export const isOlder = (plan: Merge): boolean => plan.risks?.some((one) => one.code === 'older_release') ?? false

/** How many revisions after `before` can belong to a promotion. */
const maxRevisions = 3

/**
 * The last revision that the rollout created on a cluster, if any. A promotion is conditional on the revision
 * that it was planned for, so after a lost response only the next ones can be its own.
 */
export async function promotedRevision(rollout: Rollout, { cluster, before, revision }: RolloutTarget): Promise<number | undefined> {
  if (revision !== undefined || before === undefined) return revision
  const { items } = await api.history(cluster, { limit: maxRevisions, before: before + maxRevisions + 1 })
  return items.find((one) => one.revision > before && one.reason === reasonOf(rollout))?.revision
}

/** Applies a plan if it still has the reviewed digest. `prepare` plans it again, because earlier waves may have taken long. */
export const promotionStep = (to: Cluster, digest: string, prepare: (signal: AbortSignal) => Promise<Prepared>, gate?: Gate): Step => async (progress, signal) => {
  const arrived = () => promotedRevision(progress.rollout, progress.target(to.id))
  // In this order, an earlier request that is still running is either found or makes the new one a conflict.
  const { plan, request } = await prepare(signal)
  const earlier = await arrived()
  if (earlier !== undefined && !isOlder(plan)) {
    await progress.set(to.id, { revision: earlier })
    return
  }
  const untouched = () => progress.set(to.id, { state: 'pending', before: undefined })
  if (earlier === undefined && progress.target(to.id).before !== plan.revision) await untouched()
  if (plan.digest !== digest) throw new Postponed(t('rollout.moved'))
  if (!request) return
  // An attempt that may have reached the cluster has already passed the gate.
  if (plan.changes.length > 0 && progress.target(to.id).before === undefined) await gate?.(progress, request, plan.revision, signal)
  signal.throwIfAborted()
  await progress.set(to.id, { state: 'applying', before: progress.target(to.id).before ?? plan.revision, detail: undefined })
  let merged: Merge
  try {
    merged = await api.merge(to.id, { body: { ...request, digest, revision: plan.revision, reason: reasonOf(progress.rollout) } }, { headers: confirmed(to) })
  } catch (error) {
    const revision = await arrived()
    if (revision !== undefined && !isOlder(plan)) {
      await progress.set(to.id, { revision })
      return
    }
    if (revision === undefined && !isUnavailable(error) && problemOf(error).status < 500) await untouched()
    throw isConflict(error) && revision === undefined ? new Postponed(t('rollout.moved')) : error
  }
  const revision = merged.changes.length > 0 ? merged.revision : earlier
  const [problem] = merged.problems ?? []
  await progress.set(to.id, { revision, changed: true, result: problem && 'failed', ...(revision === undefined && { before: undefined }) })
  if (problem) throw new Error(`${definitionLabel(problem)}: ${problem.reason}`)
}

export interface RollbackPlan extends Applied {
  /** The cluster has later revisions, which the rollback would undo too. */
  later: boolean
}

/** What a rollback would change; null if the promotion never reached the cluster. */
export async function planRollback(rollout: Rollout, target: RolloutTarget): Promise<RollbackPlan | null> {
  const revision = await promotedRevision(rollout, target)
  if (revision === undefined || target.before === undefined) return null
  const plan = await rollBack(target.cluster, { revision: target.before, dry_run: true })
  const { before } = target
  const { items } = await api.history(target.cluster, { limit: maxRevisions, before: plan.revision + 1 })
  return { ...plan, later: plan.changes.length > 0 && (items.length < plan.revision - before || items.some((one) => one.revision > before && one.reason !== reasonOf(rollout))) }
}

/** Rolls one cluster back, unless it has changed since the review. */
export async function applyRollback(progress: Progress, cluster: Cluster, reviewed: RollbackPlan | null): Promise<void> {
  const target = progress.target(cluster.id)
  const now = await planRollback(progress.rollout, target)
  if (now && target.before !== undefined && now.changes.length > 0) {
    if (now.revision !== reviewed?.revision) throw new Postponed(t('rollout.moved'))
    await rollBack(cluster.id, { revision: target.before, reason: `roll back ${reasonOf(progress.rollout)}` }, confirmed(cluster))
  }
  await progress.set(cluster.id, { state: 'rolled_back', detail: undefined })
}
