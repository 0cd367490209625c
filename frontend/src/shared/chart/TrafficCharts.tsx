// Requests, failures and latency of one object or a whole scope, with deployments marked.
import { useMemo } from 'react'
import { sees } from '../../api/role'
import type { Cluster, FiguresRange } from '../../api/types'
import { number, t } from '../../text'
import type { Range } from '../list/range'
import { type MessageFilter, messagesAt } from '../router/behind'
import { causeText, noticesOf } from '../ui/Cause'
import { Shown } from '../ui/states'
import { latencyText, rateUnit } from './format'
import type { Period, Series } from './model'
import { type FiguresQuery, isLive, useFigures, useRevisions } from './queries'
import { rangeOf, zoomedOut } from './range'
import { TimeChart } from './TimeChart'
import { markersOf, trafficOf } from './traffic'
import { usePlot } from './usePlot'

interface Props extends FiguresQuery {
  cluster: Cluster
  onRange: (next: Range) => void
  /** The height of each plot in pixels. */
  height?: number
}

export function TrafficCharts(props: Props) {
  const figures = useFigures(props.cluster.id, props)
  usePlot() // loads in parallel with the data
  return <div className="chart-traffic"><Shown of={figures}>{(data) => <Charts {...props} data={data} />}</Shown></div>
}

const count = (value: number) => number(value)

function Charts({ cluster, scope, name, range, onRange, height, data }: Props & { data: FiguresRange }) {
  const unfinished = isLive(range, data)
  const { edges, unit, requests, failures, latency } = useMemo(() => seriesOf(data, unfinished), [data, unfinished])
  const revisions = useRevisions(cluster.id, range).data
  const markers = useMemo(() => markersOf(cluster.id, edges, revisions ?? []), [cluster.id, edges, revisions])
  const filter: MessageFilter = name ? { [scope]: name } : {}
  const messages = (outcome?: string) => (sees(cluster, 'support') ? (period: Period) => messagesAt(cluster.id, { ...filter, outcome, ...rangeOf(period) }) : undefined)
  const common = { edges, markers, unfinished, height, onZoom: (period: Period) => onRange(rangeOf(period)), onZoomOut: () => onRange(zoomedOut(range)) }
  const { all, points = [] } = data
  const idle = all.count === 0 ? t('chart.noRequests') : undefined
  const total = (index: number) => t('chart.requests.count', { n: points[index]?.count ?? 0 })
  return (
    <>
      <div className="chart-grid">
        <TimeChart {...common} title={t('chart.requests')} series={requests} format={unit.format} note={total} linkOf={messages()} empty={idle} summary={!idle && t('chart.total', { n: all.count })} />
        <TimeChart
          {...common} kind="bars" title={t('chart.failures')} series={failures} format={count} note={total} linkOf={messages('failed')} empty={all.failed === 0 ? t('chart.noFailures') : undefined}
          summary={all.failed > 0 && <span className="bad-text">{t('chart.failures.share', { n: all.failed, percent: number((100 * all.failed) / all.count, 2) })}</span>}
        />
        <TimeChart {...common} title={t('chart.latency')} series={latency} format={latencyText} linkOf={messages()} empty={idle} summary={!idle && `p99 ${latencyText(all.p99_ms)}`} />
      </div>
      <div className="chart-key"><span data-major>{t('chart.marker.deployment')}</span><span>{t('chart.marker.other')}</span></div>
      {data.warning && <p className="chart-warning" role="status">{noticesOf(data).map(({ text, cause }) => causeText(cause) ?? t('chart.warning', { warning: text })).join(' ')}</p>}
    </>
  )
}

function seriesOf(data: FiguresRange, unfinished: boolean) {
  const traffic = trafficOf(data, unfinished)
  const unit = rateUnit(Math.max(0, ...traffic.requests))
  const inUnit = (rates: number[]) => rates.map((rate) => rate * unit.factor)
  const requests: Series[] = [{ label: t('chart.requests'), color: '--sb-series-1', values: inUnit(traffic.requests) }]
  if (data.all.refused > 0) requests.push({ label: t('chart.rejected'), color: '--sb-series-2', values: inUnit(traffic.rejected) })
  const failures: Series[] = [{ label: t('chart.failed'), color: '--sb-down', values: traffic.failed }]
  const latency: Series[] = [{ label: t('chart.median'), color: '--sb-series-1', values: traffic.median }, { label: 'p99', color: '--sb-series-4', values: traffic.p99 }]
  return { edges: traffic.edges, unit, requests, failures, latency }
}
