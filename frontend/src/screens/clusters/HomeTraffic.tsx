// The last hour of a cluster, in the cells of its row. The list renders only the rows near the
// viewport, so only their clusters are queried, and the cells of a row share one request.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { isReadable } from '../../api/reachability'
import { sees } from '../../api/role'
import type { Cluster, FiguresRange } from '../../api/types'
import { latencyText } from '../../shared/chart/format'
import { maxPoints } from '../../shared/chart/queries'
import { Sparkline } from '../../shared/chart/Sparkline'
import { trafficOf } from '../../shared/chart/traffic'
import { instantsOf } from '../../shared/list/range'
import { failedAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { number, t } from '../../text'

const refreshMs = 30_000

export const lastHourKey = (cluster: Cluster) => ['c', cluster.id, 'last hour']

/** Undefined while loading, and for a cluster that is not readable. */
function useLastHour(cluster: Cluster): FiguresRange | undefined {
  const enabled = isReadable(cluster)
  const { data, isError } = useQuery({
    queryKey: lastHourKey(cluster), enabled, refetchInterval: refreshMs, staleTime: refreshMs / 2, retry: false,
    queryFn: ({ signal }) => api.figures(cluster.id, { scope: 'service', by: 'failed', limit: 1, points: maxPoints, ...instantsOf({ last: '1h' }) }, { signal }),
  })
  return enabled && !isError ? data : undefined
}

const none = <span className="quiet">–</span>

export function Trend({ cluster, of }: { cluster: Cluster; of: 'requests' | 'failures' | 'latency' }) {
  const data = useLastHour(cluster)
  if (!data) return none
  const { all } = data
  const traffic = trafficOf(data, true)
  const failing = of === 'failures' && all.failed > 0
  const { text, values, color } = ({
    requests: { text: number(all.count), values: traffic.requests, color: '--sb-series-1' },
    failures: { text: number(all.failed), values: traffic.failed, color: failing ? '--sb-down' : '--sb-control' },
    latency: { text: all.count > 0 ? latencyText(all.p99_ms) : none, values: traffic.p99, color: '--sb-series-4' },
  } as const)[of]
  return (
    <a className="home-trend" data-bad={failing || undefined} tabIndex={-1} href={failing && sees(cluster, 'support') ? failedAt(cluster.id) : href(['c', cluster.id, 'statistics'])}>
      {text}
      <Sparkline label={t('home.lastHour', { what: t(`chart.${of}`) })} color={color} values={values} />
    </a>
  )
}

/** The service with the most failures, if any failed. */
export const worstOf = (data: FiguresRange | undefined) => data?.items.find((one) => one.failed > 0)

export function WorstService({ cluster }: { cluster: Cluster }) {
  const worst = worstOf(useLastHour(cluster))
  if (!worst) return none
  return (
    <a className="home-worst" tabIndex={-1} title={worst.name} href={sees(cluster, 'support') ? failedAt(cluster.id, { service: worst.name }) : href(['c', cluster.id, 'services', worst.name])}>
      <span className="cut">{worst.name}</span>
      <span className="small quiet cut">{t('home.failedOf', { n: worst.failed, of: worst.count })}</span>
    </a>
  )
}
