// One cluster at a glance: what needs attention, its traffic, and its worst services.
import { useOverview, useStatus } from '../../api/status'
import type { Cluster, Status } from '../../api/types'
import { useFigures } from '../../shared/chart/queries'
import { usePageRange } from '../../shared/chart/range'
import { RangePicker } from '../../shared/chart/RangePicker'
import { TrafficCharts } from '../../shared/chart/TrafficCharts'
import { DemoTraffic } from '../../shared/demo/DemoTraffic'
import { FirstStep } from '../../shared/demo/FirstStep'
import { href } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { Attention } from './Attention'
import { Details } from './Details'
import { Files } from './Files'
import { Notices } from './Notices'
import './overview.css'
import { WorstServices } from './WorstServices'

export function ClusterHome({ cluster }: { cluster: Cluster }) {
  const known = useOverview(cluster)
  const reachable = cluster.state === 'up'
  const pending = useStatus(cluster.id, false) // observes the request of useOverview
  return (
    <div className="page">
      <PageHeader title={cluster.name} help={known && <Summary cluster={cluster} status={known.status} />} />
      {known && <Attention cluster={cluster} status={known.status} at={known.at} />}
      {known && <Notices status={known.status} />}
      {!known && (reachable ? <Shown of={pending}>{() => null}</Shown> : <p className="quiet">{t('overview.nothing')}</p>)}
      {reachable && <><FirstStep cluster={cluster} /><Files files={known?.status.files ?? []} /><DemoTraffic cluster={cluster} /></>}
      {reachable ? <Traffic cluster={cluster} /> : <p className="quiet">{t('overview.away')}</p>}
      {known && <Details cluster={cluster} status={known.status} at={known.at} />}
    </div>
  )
}

function Summary({ cluster, status }: { cluster: Cluster; status: Status }) {
  return (
    <div className="quiet overview-summary">
      <a href={href(['c', cluster.id, 'nodes'])}>{t('column.nodes')}: {t('overview.nodes', { ...status.nodes })}</a>
      {!status.level && <> · {t('home.notLevel')}</>}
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
