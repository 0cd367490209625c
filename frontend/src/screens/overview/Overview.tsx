// One cluster at a glance: its decisions, its problems, its integrations and its traffic.
import { lazy, Suspense } from 'react'
import { inSync, useOverview, useStatus } from '../../api/status'
import { countTodo, useTodo, useWaitingRollouts } from '../../api/todo'
import type { Cluster, Status } from '../../api/types'
import { useFigures } from '../../shared/chart/queries'
import { usePageRange } from '../../shared/chart/range'
import { RangePicker } from '../../shared/chart/RangePicker'
import { TrafficCharts } from '../../shared/chart/TrafficCharts'
import { DemoChecklist } from '../../shared/demo/DemoChecklist'
import { DemoTraffic } from '../../shared/demo/DemoTraffic'
import { FirstStep } from '../../shared/demo/FirstStep'
import { href } from '../../shared/router/router'
import { rolloutsOf } from '../../shared/todo/describe'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { Attention } from './Attention'
import { Details } from './Details'
import { Files } from './Files'
import { Notices } from './Notices'
import './overview.css'
import { WorstServices } from './WorstServices'

const Decisions = lazy(() => import('./Decisions'))
const Integrations = lazy(() => import('./Integrations'))

export function ClusterHome({ cluster }: { cluster: Cluster }) {
  const known = useOverview(cluster)
  const reachable = cluster.state === 'up'
  const pending = useStatus(cluster.id, false) // observes the request of useOverview
  const todo = useTodo(cluster, 10_000)
  const waiting = useWaitingRollouts()
  const rollouts = rolloutsOf(waiting.rollouts, cluster.id)
  const count = countTodo([todo], { ...waiting, rollouts })
  return (
    <div className="page">
      <PageHeader title={cluster.name} help={known && <Summary cluster={cluster} status={known.status} isCurrent={reachable} />} />
      {reachable && <DemoChecklist cluster={cluster} />}
      {(count.n > 0 || (todo.coverage !== 'complete' && !count.loading)) && <Suspense><Decisions todo={todo} rollouts={rollouts} /></Suspense>}
      {known?.status.health && <Attention cluster={cluster} health={known.status.health} at={known.at} listed={todo.items} nothingToDo={count.n === 0 && count.exact} />}
      {known && <Notices status={known.status} />}
      {!known && (reachable ? <Shown of={pending}>{() => null}</Shown> : <p className="quiet">{t('overview.nothing')}</p>)}
      {reachable && <><FirstStep cluster={cluster} /><Files files={known?.status.files ?? []} /><DemoTraffic cluster={cluster} /></>}
      {reachable && <Suspense><Integrations cluster={cluster} /></Suspense>}
      {reachable ? <Traffic cluster={cluster} /> : <p className="quiet">{t('overview.away')}</p>}
      {known && <Details cluster={cluster} status={known.status} at={known.at} />}
    </div>
  )
}

function Summary({ cluster, status, isCurrent }: { cluster: Cluster; status: Status; isCurrent: boolean }) {
  return (
    <div className="quiet overview-summary">
      {!isCurrent && <>{t('home.known')} · </>}
      <a href={href(['c', cluster.id, 'nodes'])}>{t('column.nodes')}: {t('overview.nodes', { ...status.nodes })}</a>
      {inSync(status) === false && <> · {t('home.notLevel')}</>}
      {status.problems === 0 && <> · {t('overview.noProblems')}</>}
    </div>
  )
}

/** It counts service calls, which include the work of jobs, files and queues as well as HTTP requests. */
function Traffic({ cluster }: { cluster: Cluster }) {
  const [range, onRange] = usePageRange()
  const services = useFigures(cluster.id, { scope: 'service', range }).data?.items
  return (
    <>
      <div className="overview-traffic">
        <div className="grow"><h2>{t('overview.traffic')}</h2><span className="small quiet">{t('overview.traffic.help')}</span></div>
        <RangePicker range={range} onRange={onRange} />
      </div>
      <TrafficCharts cluster={cluster} scope="service" range={range} onRange={onRange} height={150} />
      {services && <WorstServices cluster={cluster} services={services} range={range} />}
    </>
  )
}
