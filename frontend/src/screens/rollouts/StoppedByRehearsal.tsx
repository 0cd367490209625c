// The rehearsals of a running promotion, and the decision that a stopped one needs.
import { Button } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import type { Cluster, Rollout, RolloutTarget, Summary } from '../../api/types'
import { listed } from '../../shared/changes/RollBack'
import { Report } from '../../shared/rehearsal/Report'
import { countsText, hasDifferences, isPartial, verdictOf } from '../../shared/rehearsal/verdict'
import { notifyFailure } from '../../shared/ui/notice'
import { Loading } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { optionalText, t } from '../../text'
import { once } from './Review'
import { acceptRehearsals, canResume, progressOf } from './runs'

/** The line in a cluster's row. */
export function RehearsalLine({ target: { rehearsal, rehearsal_accepted: accepted, rehearsal_skipped: skipped = '' }, running }: { target: RolloutTarget; running: boolean }): ReactNode {
  if (!rehearsal) {
    const why = accepted ? t('rehearsal.gate.waived') : optionalText(`rehearsal.skipped.${skipped}`)
    return why && <div><StatusBadge tone="warning" label={t('rehearsal.verdict.not_rehearsed')} /> {why}</div>
  }
  if (rehearsal.state === 'running' && !running) return null
  const { tone, label } = verdictOf(rehearsal)
  return <div><StatusBadge tone={accepted ? 'warning' : tone} label={accepted && hasDifferences(rehearsal) ? t('rehearsal.gate.accepted') : label} /> {countsText(rehearsal)}</div>
}

/** Skips every cluster that has not been changed. */
const aborted = (rollout: Rollout): Rollout => ({
  ...rollout, aborted: true,
  targets: rollout.targets.map((one) => (['pending', 'stopped'].includes(one.state) && one.before === undefined && !one.changed ? { ...one, state: 'skipped' } : one)),
})

export function StoppedByRehearsal({ rollout, clusters }: { rollout: Rollout; clusters: Cluster[] }): ReactNode {
  const queries = useQueryClient()
  const abort = useMutation({ mutationFn: () => progressOf(rollout, queries).update(aborted), onError: notifyFailure })
  const stopped = rollout.targets.filter((one) => one.state === 'stopped')
  if (stopped.length === 0) return null
  const different = stopped.filter((one) => one.rehearsal && hasDifferences(one.rehearsal))
  const partial = stopped.filter((one) => one.rehearsal && isPartial(one.rehearsal))
  const others = stopped.filter((one) => !different.includes(one) && !partial.includes(one))
  const names = (some: RolloutTarget[]) => ({ names: listed(some.map((one) => one.name)) })
  const resumable = canResume(rollout.id)
  return (
    <>
      <div className="box bad row wrap" role="alert">
        <span className="grow">
          {different.length > 0 && t('rehearsal.gate.different', names(different))} {partial.length > 0 && t('rehearsal.gate.partial', names(partial))}{' '}
          {others.length > 0 && t('rehearsal.gate.failed', names(others))} {!resumable && t('rehearsal.gate.review')}
        </span>
        <Button variant="default" loading={abort.isPending} onClick={() => abort.mutate()}>{t('rehearsal.gate.abort')}</Button>
        {resumable && <Button variant="default" disabled={abort.isPending} onClick={() => acceptRehearsals(rollout, queries)}>{t('rehearsal.gate.accept')}</Button>}
      </div>
      {stopped.map(({ cluster: id, rehearsal }) => {
        const cluster = clusters.find((one) => one.id === id)
        return cluster && rehearsal && <StoredResult key={id} cluster={cluster} summary={rehearsal} />
      })}
    </>
  )
}

/** The examples are read from the cluster, which retains them only for a while and shows them only to the user who rehearsed. */
function StoredResult({ cluster, summary }: { cluster: Cluster; summary: Summary }): ReactNode {
  const { id } = summary
  const { data, isPending } = useQuery({ ...once, queryKey: ['rehearsal', cluster.id, id], queryFn: ({ signal }) => api.showRehearsal(cluster.id, { id }, { signal }) })
  return (
    <div className="box rehearsal" role="group" aria-label={cluster.name} data-tone={verdictOf(summary).tone}>
      <strong>{cluster.name}</strong>
      {isPending ? <Loading /> : data?.sources ? <Report cluster={cluster} of={data} /> : <p>{t('rehearsal.gate.gone')}</p>}
    </div>
  )
}
