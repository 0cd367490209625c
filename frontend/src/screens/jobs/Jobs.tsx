// When services are called by the clock: who schedules, what runs, what will run, and what
// went wrong.
import { Button } from '@mantine/core'
import { may } from '../../api/role'
import type { Cluster, Job, Schedule } from '../../api/types'
import { useActions } from '../../shared/router/actions'
import { go, href, replace, type Route } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { Tabs } from '../../shared/ui/Tabs'
import { roleName, t } from '../../text'
import { type Ask, useJobActs } from './Acts'
import { Banner } from './Banner'
import { JobScreen } from './Job'
import './jobs.css'
import { JobList, RunList } from './Lists'
import { Overview } from './Overview'
import { Own } from './Own'
import { useJobs, useSchedule } from './queries'

export default function JobsScreen({ cluster, route }: { cluster: Cluster; route: Route }) {
  const name = route.path[3]
  return name === undefined ? <AllJobs cluster={cluster} route={route} /> : <JobScreen key={name} cluster={cluster} name={name} query={route.query} />
}

const tabs = ['overview', 'list', 'runs'] as const

function AllJobs({ cluster, route }: { cluster: Cluster; route: Route }) {
  const schedule = useSchedule(cluster)
  const jobs = useJobs(cluster)
  const { ask, dialog } = useJobActs(cluster)
  const tab = tabs.find((one) => one === route.query.tab) ?? 'overview'
  return (
    <div className="page full" style={{ overflowY: 'auto' }}>
      <Head cluster={cluster} schedule={schedule.data} any={!!jobs.data?.length} ask={ask} />
      {dialog}
      {schedule.isLoadingError && <Failed error={schedule.error} retry={() => void schedule.refetch()} />}
      {schedule.data && <Banner cluster={cluster} schedule={schedule.data} any={!!jobs.data?.length} />}
      <Shown of={jobs}>
        {(list) => (list.length === 0
          ? <><None cluster={cluster} />{schedule.data && <Own schedule={schedule.data} />}</>
          : (
            <>
              <Tabs label={t('place.jobs')} now={tab} tabs={tabs.map((one) => [one, t(`jobs.tab.${one}`)])} onTab={(next) => replace(href(['c', cluster.id, 'jobs'], { tab: next === 'overview' ? undefined : next }))} />
              <Part tab={tab} cluster={cluster} route={route} jobs={list} schedule={schedule.data} />
            </>
          ))}
      </Shown>
    </div>
  )
}

function Part({ tab, cluster, route, jobs, schedule }: { tab: (typeof tabs)[number]; cluster: Cluster; route: Route; jobs: Job[]; schedule: Schedule | undefined }) {
  if (tab === 'list') return <JobList cluster={cluster} jobs={jobs} />
  if (tab === 'runs') return <RunList cluster={cluster} />
  return <Overview cluster={cluster} route={route} jobs={jobs} schedule={schedule} />
}

function Head({ cluster, schedule, any, ask }: { cluster: Cluster; schedule: Schedule | undefined; any: boolean; ask: Ask }) {
  const make = href(['c', cluster.id, 'new', 'job'])
  const writes = may(cluster, 'developer')
  const pauses = may(cluster, 'operator') && any && schedule !== undefined && !schedule.pause
  useActions([
    ...(writes ? [{ title: t('jobs.new'), run: () => go(make) }] : []),
    ...(pauses ? [{ title: t('jobs.pauseAll'), run: () => ask({ act: 'pause' }) }] : []),
  ])
  return (
    <PageHeader
      title={t('place.jobs')} help={t('jobs.help')} command={{ cluster, words: ['jobs'] }}
      menu={[pauses && { title: t('jobs.pauseAll'), run: () => ask({ act: 'pause' }) }, any && { title: t('jobs.definitions'), to: href(['c', cluster.id, 'd', 'job']) }]}
    >
      {writes && any && <Button component="a" href={make} data-new>{t('jobs.new')}</Button>}
    </PageHeader>
  )
}

function None({ cluster }: { cluster: Cluster }) {
  return (
    <Blank title={t('jobs.none')}>
      <p className="quiet">{t('jobs.none.help')}</p>
      {may(cluster, 'developer') ? <Button component="a" href={href(['c', cluster.id, 'new', 'job'])} data-new>{t('jobs.first')}</Button> : <p>{t('role.needs', { role: roleName('developer') })}</p>}
    </Blank>
  )
}
