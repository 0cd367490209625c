// The review of a revert, which undoes a promotion and retains later changes.
import { Button } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { isRevertible } from '../../api/rollouts'
import type { Cluster, RevertRequest, Rollout } from '../../api/types'
import { isConflict } from '../../shared/changes/queries'
import { href, replace } from '../../shared/router/router'
import { t } from '../../text'
import { messageOf, type Progress } from './progress'
import { promotedRevision, reasonOf } from './promotion'
import { candidatesOf } from './Review'
import { mergeAnswers } from './review/answers'
import { emptyPlan, type Entry, type Planned, type Planner } from './review/plans'
import { ReviewPage } from './review/ReviewPage'
import { ReviewRollback } from './ReviewRollback'
import { startRun } from './runs'

export function ReviewRevert({ rollout, clusters }: { rollout: Rollout; clusters: Cluster[] }): ReactNode {
  const queries = useQueryClient()
  const [older, setOlder] = useState<string[]>([])
  const [rollingBack, setRollingBack] = useState(false)
  const back = href(['rollouts', rollout.id])
  const candidates = candidatesOf({ rollout, clusters }, 'developer', isRevertible).map((one) => ({ ...one, target: { ...one.target, deselected: [] } }))
  const planner: Planner = async ({ id }, answers, signal) => {
    const target = rollout.targets.find((one) => one.cluster === id)
    const revision = target && await promotedRevision(rollout, target)
    if (revision === undefined) return emptyPlan(t('rollout.noChanges'))
    const body: RevertRequest = { revision, answers: mergeAnswers(answers), dry_run: true }
    // A promotion to an older release can have two revisions, and a revert undoes one.
    const plan = revision - 1 === target?.before && await api.revert(id, { body }, { signal }).catch(ifUnsupported)
    if (plan) return { ...plan, note: t('rollout.noChanges') }
    setOlder((now) => [...now, id])
    throw new Error(t('rollout.revert.older'))
  }
  const confirm = (chosen: Planned[], others: Entry[]) => {
    startRun(rollout, queries, async (progress) => {
      await progress.update((now) => ({ ...now, reverting: true }))
      await Promise.all([
        ...chosen.map((one) => revert(progress, one).catch((error: unknown) => progress.set(one.id, { detail: isConflict(error) ? t('rollout.moved') : messageOf(error) }))),
        ...others.map((one) => progress.set(one.id, { detail: one.obstacle ?? one.failure ?? t('rollout.excluded') })),
      ])
    })
    replace(back)
  }
  const fallback = () => older.length > 0 && <Button onClick={() => setRollingBack(true)}>{t('rollout.rollBack')}</Button>
  return (
    <>
      <ReviewPage
        title={t('rollout.revert.title', { name: rollout.name })} subtitle={t('rollout.revert.help')} back={back} candidates={candidates} planner={planner} onConfirm={confirm}
        aside={fallback}
      />
      {rollingBack && <ReviewRollback rollout={rollout} clusters={clusters} only={older} onClose={() => replace(back)} />}
    </>
  )
}

/** An older release responds with 404, and a partly upgraded cluster with 422. */
function ifUnsupported(error: unknown): undefined {
  if (![404, 422].includes(problemOf(error).status)) throw error
  return undefined
}

/** Safe to repeat after a lost response: the second plan is empty. */
async function revert(progress: Progress, { id, cluster, plan, answers }: Planned): Promise<void> {
  const revision = await promotedRevision(progress.rollout, progress.target(id))
  if (revision !== undefined) {
    const body: RevertRequest = { revision, answers: mergeAnswers(answers), digest: plan.digest, reason: `revert ${reasonOf(progress.rollout)}` }
    await api.revert(id, { body }, { headers: confirmed(cluster) })
  }
  await progress.set(id, { state: 'rolled_back', detail: undefined, checkpoint: undefined })
}
