// The promotion of one cluster in a rollout, and its rollback.
import { writeJSON } from '../../api/json'
import { admin } from '../../api/queries'
import { confirmed } from '../../api/role'
import type { Applied, Cluster, List, Revision, Rollout, RolloutTarget } from '../../api/types'
import { isConflict, rollBack } from '../../shared/changes/queries'
import { applyPromotion, type PromotionPlan } from '../../shared/promotion/promote'
import { t } from '../../text'
import { isUnavailable, Postponed, type Progress } from './progress'
import type { Step } from './waves'

/** The reason in a cluster's history. Its suffix identifies the rollout. */
const reasonOf = ({ name, id }: Rollout) => `${name} (rollout ${id.slice(0, 8)})`

/**
 * The revision that the rollout created on a cluster, if any. A promotion is conditional on the revision
 * that it was planned for, so after a lost response only the next one can be its own.
 */
export async function promotedRevision(rollout: Rollout, { cluster, before, revision }: RolloutTarget): Promise<number | undefined> {
  if (revision !== undefined || before === undefined) return revision
  const [next] = (await admin<List<Revision>>(cluster, `history?limit=1&before=${before + 2}`)).items
  return next?.revision === before + 1 && next.reason === reasonOf(rollout) ? next.revision : undefined
}

/** Applies what the user has reviewed. `plan` plans it again, because earlier waves may have taken long. */
export const promotionStep = (to: Cluster, reviewed: PromotionPlan, plan: () => Promise<PromotionPlan>): Step => async (progress) => {
  const earlier = await promotedRevision(progress.rollout, progress.target(to.id))
  if (earlier !== undefined) return progress.set(to.id, { revision: earlier })
  const untouched = () => progress.set(to.id, { state: 'pending', before: undefined })
  await untouched()
  const now = await plan()
  if (!now.ready || (now.revision !== reviewed.revision && writeJSON(now.changes) !== writeJSON(reviewed.changes))) throw new Postponed(t('rollout.moved'))
  if (now.changes.length === 0) return
  await progress.set(to.id, { state: 'applying', before: now.revision, detail: undefined })
  let applied: Applied
  try {
    applied = await applyPromotion(now, reasonOf(progress.rollout))
  } catch (error) {
    if (!isUnavailable(error)) await untouched()
    throw isConflict(error) ? new Postponed(t('rollout.moved')) : error
  }
  await progress.set(to.id, { revision: applied.revision, changed: true })
  const [problem] = applied.problems ?? []
  if (problem) throw new Error(`${problem.kind}/${problem.name}: ${problem.reason}`)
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
  return { ...plan, later: plan.revision !== revision && plan.changes.length > 0 }
}

/** Rolls one cluster back, unless it has changed since the review. */
export async function revert(progress: Progress, cluster: Cluster, reviewed: RollbackPlan | null): Promise<void> {
  const target = progress.target(cluster.id)
  const now = await planRollback(progress.rollout, target)
  if (now && target.before !== undefined && now.changes.length > 0) {
    if (now.revision !== reviewed?.revision) throw new Postponed(t('rollout.moved'))
    await rollBack(cluster.id, { revision: target.before, reason: `roll back ${reasonOf(progress.rollout)}` }, confirmed(cluster))
  }
  await progress.set(cluster.id, { state: 'rolled_back', detail: undefined })
}
