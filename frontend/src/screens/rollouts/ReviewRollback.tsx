// What a rollback would change on the clusters that cannot revert a promotion.
import { Checkbox } from '@mantine/core'
import { useQueries, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { Changes } from '../../shared/changes/Changes'
import { t } from '../../text'
import { messageOf } from './progress'
import { applyRollback, planRollback } from './promotion'
import { candidatesOf, once, ReviewDialog, type ReviewProps, ReviewSection } from './Review'
import { startRun } from './runs'

export function ReviewRollback({ only, ...props }: ReviewProps & { only: string[] }) {
  const { rollout, onClose } = props
  const queries = useQueryClient()
  const candidates = candidatesOf(props, 'developer', (one) => only.includes(one.cluster))
  const plans = useQueries({ queries: candidates.map(({ target, cluster }) => ({ ...once, queryKey: ['review', 'rollback', rollout.id, target.cluster], enabled: !!cluster, queryFn: () => planRollback(rollout, target) })) })
  const [forced, setForced] = useState<string[]>([])
  const rows = candidates.map((candidate, i) => {
    const { data: plan = null, error, isFetching = false } = plans[i] ?? {}
    const id = candidate.target.cluster
    const unconfirmed = plan?.later && !forced.includes(id) ? t('rollout.later') : undefined
    const obstacle = candidate.obstacle ?? (error ? messageOf(error) : unconfirmed)
    return { id, candidate, plan, loading: isFetching, obstacle, cluster: obstacle === undefined ? candidate.cluster : undefined }
  })
  const chosen = rows.flatMap((row) => row.cluster ?? [])
  const start = () => startRun(rollout, queries, async (progress) => {
    await progress.update((now) => ({ ...now, reverting: true }))
    await Promise.all(rows.map(({ id, cluster, plan, obstacle }) =>
      cluster ? applyRollback(progress, cluster, plan).catch((error: unknown) => progress.set(id, { detail: messageOf(error) })) : progress.set(id, { detail: obstacle })))
  })
  return (
    <ReviewDialog title={t('rollout.rollBack.ask', { name: rollout.name })} action={t('rollout.rollBackN', { n: chosen.length })} chosen={chosen} candidates={candidates} ready={!rows.some((row) => row.loading)} onConfirm={start} onClose={onClose}>
      <p>{t('rollout.rollBack.help')}</p>
      {rows.map(({ id, candidate, plan, loading, obstacle }) => (
        <ReviewSection key={id} of={candidate} loading={loading} obstacle={obstacle}>
          {plan?.later && <Checkbox mb="sm" label={t('rollout.later.force')} checked={forced.includes(id)} onChange={() => setForced(forced.includes(id) ? forced.filter((one) => one !== id) : [...forced, id])} />}
          {plan?.warnings?.map((one) => <div key={one} className="box warn">{one}</div>)}
          {plan && candidate.cluster && plan.changes.length > 0 ? <Changes cluster={candidate.cluster} changes={plan.changes} /> : !loading && obstacle === undefined && <p>{t('rollout.noChanges')}</p>}
        </ReviewSection>
      ))}
    </ReviewDialog>
  )
}
