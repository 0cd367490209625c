// The plan for each cluster, with the values that it lacks, before a promotion starts or continues.
import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useCallback, useEffect, useState } from 'react'
import { isRevertible, useRollouts } from '../../api/rollouts'
import type { Cluster, Rollout, RolloutSource } from '../../api/types'
import { Needs } from '../../shared/promotion/Needs'
import { type Answers, noAnswers, planPromotion } from '../../shared/promotion/promote'
import { PromotionChanges } from '../../shared/promotion/PromotionChanges'
import { useSettled } from '../../shared/ui/useSettled'
import { t } from '../../text'
import { messageOf } from './progress'
import { promotionStep } from './promotion'
import { type Candidate, candidatesOf, once, ReviewDialog, type ReviewProps, ReviewSection } from './Review'
import { startRun } from './runs'
import { runWaves, type Step } from './waves'

interface Origin {
  source: RolloutSource
  from: Cluster | undefined
}

/** A cluster's step, or why it has none; undefined while it is being planned. */
type Outcome = Step | string | undefined

/** For a cluster that already has the promotion. runWaves then only checks its health. */
const noChange: Step = () => Promise.resolve()

export function ReviewPromotion({ source, from, ...props }: ReviewProps & Origin) {
  const { rollout, onClose } = props
  const queries = useQueryClient()
  // The list of clusters changes with every status, which must not restart the planning.
  const [{ candidates, origin }] = useState(() => ({ candidates: candidatesOf(props, 'developer'), origin: { source, from } }))
  const [outcomes, setOutcomes] = useState<ReadonlyMap<string, Outcome>>(new Map())
  const report = useCallback((cluster: string, outcome: Outcome) => setOutcomes((before) => new Map(before).set(cluster, outcome)), [])
  const steps = new Map(candidates.flatMap(({ target }) => {
    const outcome = outcomes.get(target.cluster)
    return outcome === undefined ? [] : [[target.cluster, outcome] as const]
  }))
  const chosen = candidates.flatMap(({ cluster }) => (cluster && typeof steps.get(cluster.id) === 'function' ? [cluster] : []))
  const all = useRollouts().data ?? []
  const newerOn = (cluster: string) =>
    all.find((other) => Date.parse(other.created) > Date.parse(rollout.created) && other.targets.some((one) => one.cluster === cluster && isRevertible(one)))
  return (
    <ReviewDialog
      title={rollout.name} action={t('rollout.promoteN', { n: chosen.length })} chosen={chosen} candidates={candidates} ready={steps.size === candidates.length} onClose={onClose}
      onConfirm={() => startRun(rollout, queries, (progress, signal) => runWaves(progress, steps, signal))}
    >
      {candidates.map((one) => <ClusterPlan key={one.target.cluster} candidate={one} origin={origin} report={report} newer={newerOn(one.target.cluster)} />)}
    </ReviewDialog>
  )
}

interface PlanProps {
  candidate: Candidate
  origin: Origin
  report: (cluster: string, outcome: Outcome) => void
  /** A later promotion that has already changed the cluster. */
  newer: Rollout | undefined
}

function ClusterPlan({ candidate, origin, report, newer }: PlanProps) {
  const { target, cluster: to } = candidate
  const { source: { revision, keys }, from } = origin
  // The answers can contain secrets, so the query's key has only their sequence number.
  const [typed, setTyped] = useState<{ answers: Answers; sequence: number }>({ answers: noAnswers, sequence: 0 })
  const settled = useSettled(typed, 400)
  const wanted = !!to && !target.changed
  const { data, error, isFetching } = useQuery({
    ...once, queryKey: ['review', 'promotion', target.cluster, settled.sequence], enabled: wanted, placeholderData: (previous) => previous, structuralSharing: false,
    queryFn: async () => {
      if (!from?.signed_in_as || !to) throw new Error(t('rollout.noSource'))
      const replan = () => planPromotion({ from, revision, keys, to }, settled.answers)
      const plan = await replan()
      return { plan, step: promotionStep(to, plan, replan) }
    },
  })
  const loading = wanted && (isFetching || settled !== typed)
  const incomplete = data?.plan.ready === false ? t('rollout.incomplete') : undefined
  const obstacle = candidate.obstacle ?? (error ? messageOf(error) : incomplete)
  const outcome = loading ? undefined : obstacle ?? (target.changed ? noChange : data?.step)
  useEffect(() => report(target.cluster, outcome), [report, target.cluster, outcome])
  return (
    <ReviewSection of={candidate} loading={loading} obstacle={data && !error ? undefined : obstacle}>
      {target.changed && <p>{t('rollout.checkOnly')}</p>}
      {newer && !!data?.plan.changes.length && <div className="box warn" role="status">{t('rollout.newer', { name: newer.name })}</div>}
      {data && <Needs plan={data.plan} answers={typed.answers} onChange={(answers) => setTyped({ answers, sequence: typed.sequence + 1 })} />}
      {data && <PromotionChanges plan={data.plan} />}
    </ReviewSection>
  )
}
