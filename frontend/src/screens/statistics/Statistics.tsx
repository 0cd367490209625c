// How services, channels, connections and nodes did in any length of time, and how that
// compares with another one. Each figure leads to the messages behind it.
import { Select } from '@mantine/core'
import { sees } from '../../api/role'
import type { Cluster, FiguresRange } from '../../api/types'
import { type Scope, useFigures } from '../../shared/chart/queries'
import { usePageRange } from '../../shared/chart/range'
import { RangePicker } from '../../shared/chart/RangePicker'
import { TrafficCharts } from '../../shared/chart/TrafficCharts'
import { FilterBar } from '../../shared/list/FilterBar'
import type { Range } from '../../shared/list/range'
import { type MessageFilter, messagesAt } from '../../shared/router/behind'
import { href, replace, type Route } from '../../shared/router/router'
import { Figure } from '../../shared/ui/Figure'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { Tabs } from '../../shared/ui/Tabs'
import { number, t, took } from '../../text'
import { growth } from './growth'
import './statistics.css'
import { FiguresTable } from './Table'
import { Tops } from './Tops'

const scopes = ['service', 'channel', 'outgoing', 'node'] as const
const compares = ['before', 'day', 'week', 'year'] as const

export default function StatisticsScreen({ cluster, route: { query } }: { cluster: Cluster; route: Route }) {
  const scope = scopes.find((one) => one === query.scope) ?? 'service'
  const [range, onRange] = usePageRange()
  const compare = compares.find((one) => one === query.compare) ?? 'before'
  const figures = useFigures(cluster.id, { scope, name: query.name, compare, range })
  const put = (next: Record<string, string | undefined>) => replace(href(['c', cluster.id, 'statistics'], { ...query, ...next }))
  return (
    <div className="page full" style={{ overflowY: 'auto' }}>
      <PageHeader
        title={t('place.statistics')}
        help={t('statistics.help')}
        command={{ cluster, words: ['stats', query.name, '--scope', scope, ...(range.last ? ['--last', range.last] : [...(range.from ? ['--from', range.from] : []), ...(range.to ? ['--to', range.to] : [])]), '--compare', compare] }}
      />
      <FilterBar>
        <RangePicker range={range} onRange={onRange} />
        <Select label={t('statistics.compare')} w={210} allowDeselect={false} value={compare} data={compares.map((one) => ({ value: one, label: t(`statistics.compare.${one}`) }))} onChange={(next) => put({ compare: next ?? undefined })} />
        {query.name && <button type="button" className="chip" aria-pressed onClick={() => put({ name: undefined })}>{query.name} ✕</button>}
      </FilterBar>
      <Tabs label={t('statistics.scope')} now={scope} tabs={scopes.map((one) => [one, t(`statistics.scope.${one}`)])} onTab={(next) => put({ scope: next, name: undefined })} />
      <Shown of={figures}>{(data) => <Figures key={scope} cluster={cluster} scope={scope} name={query.name} compare={compare} range={range} onRange={onRange} data={data} pick={(name) => href(['c', cluster.id, 'statistics'], { ...query, name })} />}</Shown>
    </div>
  )
}

interface FiguresProps {
  cluster: Cluster
  scope: Scope
  name: string | undefined
  /** As it was asked for: messages may be kept longer than counts. */
  range: Range
  onRange: (next: Range) => void
  compare: string
  data: FiguresRange
  /** The address of the statistics of one name. */
  pick: (name: string) => string
}

/** The messages behind figures: those of one name, or of all, in the same time. */
export type Behind = (name: string | undefined, more?: MessageFilter) => string | undefined

function Figures({ cluster, scope, name, range, onRange, compare, data, pick }: FiguresProps) {
  const behind: Behind = (of, more) => (sees(cluster, 'support') ? messagesAt(cluster.id, { ...(of && { [scope]: of }), ...range, ...more }) : undefined)
  const empty = data.all.count === 0
  return (
    <>
      {!empty && <Totals data={data} behind={(more) => behind(name, more)} />}
      <TrafficCharts cluster={cluster} scope={scope} name={name} compare={compare} range={range} onRange={onRange} />
      {empty && <Blank title={t('statistics.none')}><p className="quiet">{t('statistics.none.help')}</p><a href={href(['c', cluster.id, 'd', 'channel'])}>{t('kinds.many.channel')}</a></Blank>}
      {name === undefined && data.items.length > 5 && <Tops items={data.items} pick={pick} />}
      {!empty && <FiguresTable scope={scope} data={data} behind={behind} pick={pick} />}
    </>
  )
}

/** What is told of all together, and how it was in the time that it is compared with. */
function Totals({ data: { all }, behind }: { data: FiguresRange; behind: (more?: MessageFilter) => string | undefined }) {
  const before = all.before?.count ? all.before : undefined // an empty period has no latency to compare with
  const share = ({ count, failed }: { count: number; failed: number }) => t('chart.percent', { n: number(count > 0 ? (100 * failed) / count : 0, 2) })
  const was = (text: string | undefined) => (text === undefined ? t('statistics.before.none') : t('statistics.before', { text }))
  return (
    <div className="figures">
      <Figure name={t('figure.count')} to={behind()} more={was(before && `${number(before.count)}${changeText(growth(all.count, before.count))}`)}>{number(all.count)}</Figure>
      <Figure name={t('figure.failed')} to={behind({ outcome: 'failed' })} bad={all.failed > 0} more={was(before && `${number(before.failed)} (${share(before)})`)}>{number(all.failed)} <span className="small">({share(all)})</span></Figure>
      <Figure name={t('figure.refused')} to={behind({ outcome: 'refused' })} more={was(before && number(before.refused))}>{number(all.refused)}</Figure>
      <Figure name={t('statistics.half')} to={behind({ outcome: 'slow' })} more={was(before && took(before.p50_ms) + changeText(growth(all.p50_ms, before.p50_ms)))}>{took(all.p50_ms)}</Figure>
      <Figure name={t('statistics.p99')} to={behind({ outcome: 'slow' })} more={was(before && took(before.p99_ms) + changeText(growth(all.p99_ms, before.p99_ms)))}>{took(all.p99_ms)}</Figure>
    </div>
  )
}

/** ", now +12 %"; nothing where there is nothing to compare. */
export const changeText = (part: number | undefined): string => (part === undefined ? '' : t('statistics.now', { change: (part > 0 ? '+' : '') + number(100 * part) }))
