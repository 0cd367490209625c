// One job: when it is called next, why it was not, and what became of its runs.
import { Button } from '@mantine/core'
import { useEffect } from 'react'
import { may } from '../../api/role'
import type { Cluster, Job } from '../../api/types'
import { ObjectHealth } from '../../shared/health/HealthMark'
import { useFindingsOf } from '../../shared/health/useHealth'
import { NextCalls } from '../../shared/jobs/NextCalls'
import { ScheduleText } from '../../shared/jobs/words'
import { useNext } from '../../shared/jobs/queries'
import { useActions } from '../../shared/router/actions'
import { href, replace } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { type Ask, useJobActs } from './Acts'
import { Banner, Paused } from './Banner'
import { History } from './History'
import { useJob, useSchedule } from './queries'
import { Why } from './Why'
import { JobMark } from './words'

export function JobScreen({ cluster, name, query }: { cluster: Cluster; name: string; query: Record<string, string> }) {
  const job = useJob(cluster, name)
  const schedule = useSchedule(cluster).data
  const { ask, dialog } = useJobActs(cluster)
  // The job's definition links here to run it.
  useEffect(() => {
    if (query.act !== 'run' || !job.data) return
    replace(href(['c', cluster.id, 'jobs', name]))
    if (may(cluster, 'operator')) ask({ act: 'run', job: job.data })
  }, [query.act, job.data, cluster, name, ask])
  return (
    <div className="page">
      {dialog}
      <Shown of={job}>
        {(one) => (
          <>
            <Head cluster={cluster} job={one} ask={ask} />
            {schedule && <Banner cluster={cluster} schedule={schedule} />}
            {one.pause && one.pause.since !== schedule?.pause?.since && <Paused cluster={cluster} name={name} pause={one.pause} />}
            <div className="job-halves">
              <Next cluster={cluster} job={one} />
              <Why cluster={cluster} job={one} at={query.why ?? ''} />
            </div>
            <History cluster={cluster} job={one} chosen={query.run ?? ''} ask={ask} />
          </>
        )}
      </Shown>
    </div>
  )
}

function Head({ cluster, job, ask }: { cluster: Cluster; job: Job; ask: Ask }) {
  const acts = may(cluster, 'operator')
  const pauses = acts && !job.pause && job.state !== 'disabled' && job.state !== 'over'
  const name = job.job
  const findings = useFindingsOf(cluster, 'job').get(name)
  useActions([
    ...(acts ? [{ title: t('jobs.runNow'), run: () => ask({ act: 'run', job }), words: ['job', 'run', name] }, { title: t('jobs.backfill'), run: () => ask({ act: 'backfill', job }) }] : []),
    ...(pauses ? [{ title: t('jobs.pause'), run: () => ask({ act: 'pause', name }), words: ['job', 'pause', name] }] : []),
  ])
  return (
    <PageHeader
      title={name}
      status={<><ObjectHealth findings={findings} /><JobMark job={job} /></>}
      help={(
        <>
          <div className="row wrap">
            <span className="quiet">{t('jobs.calls.service')} <a href={href(['c', cluster.id, 'services', job.service])}>{job.service}</a></span>
            <ScheduleText when={job.when} /><span className="quiet">{job.zone}</span>
            {job.failures > (findings ? 1 : 0) && <span className="bad-text">{t('jobs.failed.row', { n: job.failures })}</span>}
          </div>
          {job.description && <p className="quiet" style={{ margin: 'var(--sb-1) 0 0' }}>{job.description}</p>}
        </>
      )}
      command={{ cluster, words: () => [['next', name], ['runs', name]] }}
      menu={[acts && { title: t('jobs.backfill'), run: () => ask({ act: 'backfill', job }) }]}
    >
      <Button variant="default" component="a" href={href(['c', cluster.id, 'd', 'job', name], { tab: 'form' })}>{t(may(cluster, 'developer') ? 'jobs.edit' : 'jobs.definition')}</Button>
      {pauses && <Button variant="default" onClick={() => ask({ act: 'pause', name })}>{t('jobs.pause')}</Button>}
      {acts && <Button onClick={() => ask({ act: 'run', job })}>{t('jobs.runNow')}</Button>}
    </PageHeader>
  )
}

function Next({ cluster, job }: { cluster: Cluster; job: Job }) {
  const next = useNext(cluster.id, job.job, 6)
  const paused = job.pause ? 'jobs.next.paused' : 'resume.paused'
  const none = job.state === 'disabled' ? 'jobs.next.disabled' : job.state === 'paused' ? paused : 'jobs.next.none'
  return (
    <section className="box" aria-labelledby="next">
      <h2 id="next">{t('jobs.next')}</h2>
      <Shown of={next}>{(calls) => (calls.length === 0 ? <p className="quiet">{t(none)}</p> : <NextCalls calls={calls} zone={job.zone} />)}</Shown>
    </section>
  )
}
