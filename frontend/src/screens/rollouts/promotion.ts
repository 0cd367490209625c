// The promotion of one cluster in a rollout.
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, Merge, Rollout, RolloutTarget } from '../../api/types'
import { isConflict } from '../../shared/changes/queries'
import { definitionLabel } from '../../shared/ui/kinds'
import { t } from '../../text'
import type { Prepared } from './merge'
import { isUnavailable, Postponed } from './progress'
import type { Gate } from './rehearsalGate'
import type { Step } from './waves'

/** The reason in a cluster's history. Its suffix identifies the rollout. */
export const reasonOf = ({ name, id }: Rollout) => `${name} (rollout ${id.slice(0, 8)})`

/** How many revisions after `before` can belong to a promotion. One that an earlier release has stored can have several. */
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
  if (earlier !== undefined) {
    await progress.set(to.id, { revision: earlier })
    return
  }
  const untouched = () => progress.set(to.id, { state: 'pending', before: undefined })
  if (progress.target(to.id).before !== plan.revision) await untouched()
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
    if (revision !== undefined) {
      await progress.set(to.id, { revision })
      return
    }
    if (!isUnavailable(error) && problemOf(error).status < 500) await untouched()
    throw isConflict(error) ? new Postponed(t('rollout.moved')) : error
  }
  const revision = merged.changes.length > 0 ? merged.revision : undefined
  const [problem] = merged.problems ?? []
  await progress.set(to.id, { revision, changed: true, result: problem && 'failed', ...(revision === undefined && { before: undefined }) })
  if (problem) throw new Error(`${definitionLabel(problem)}: ${problem.reason}`)
}
