// Says in full width that jobs are not called, and why.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { may } from '../../api/role'
import type { Cluster, Pause, Schedule } from '../../api/types'
import { moment } from '../../shared/jobs/when'
import { notifyFailure } from '../../shared/ui/notice'
import { For } from '../../shared/ui/time'
import { t } from '../../text'
import { resume } from './queries'

/** any: there are jobs that miss it. */
export function Banner({ cluster, schedule, any = true }: { cluster: Cluster; schedule: Schedule; any?: boolean }) {
  const { state, why, pause, candidates } = schedule
  return (
    <>
      {state === 'down' && (
        <div className={any ? 'box bad' : 'box warn'} role="alert">
          <strong>{t('jobs.nobody')}</strong> {why ? sentence(why) : candidates.length === 0 && t('jobs.nobody.candidates')}
        </div>
      )}
      {state === 'late' && <div className="box warn" role="alert"><strong>{t('jobs.late')}</strong> {why && sentence(why)}</div>}
      {pause && <Paused cluster={cluster} pause={pause} />}
    </>
  )
}

/** What the cluster says of itself has no capital and no full stop. */
const sentence = (text: string) => text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? '' : '.')

/** A pause of a job, or of all without a name, with the way out of it. */
export function Paused({ cluster, name, pause }: { cluster: Cluster; name?: string; pause: Pause }) {
  const queries = useQueryClient()
  const act = useMutation({ mutationFn: () => resume(cluster, name), onError: notifyFailure, onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }) })
  return (
    <div className="box warn row wrap" role="status">
      <span className="grow">
        <strong>{t(name === undefined ? 'jobs.paused.all' : 'jobs.paused')}</strong>{' '}
        <For at={pause.since} />, {pause.by ? t('jobs.paused.by', { name: pause.by }) : t('jobs.paused.self')}
        {pause.until ? ', ' + t('jobs.paused.until', { at: moment(pause.until) }) : ''}{pause.why ? ': ' + pause.why : '.'}
      </span>
      {may(cluster, 'operator') && <Button loading={act.isPending} onClick={() => act.mutate()}>{t(name === undefined ? 'jobs.resumeAll' : 'jobs.resume')}</Button>}
    </div>
  )
}
