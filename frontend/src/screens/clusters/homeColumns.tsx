// The columns of home. Every figure leads to what is behind it; what is old says so.
import type { ReactNode } from 'react'
import { currentHealth, stateOf } from '../../api/reachability'
import { sees } from '../../api/role'
import { hasHistory, inSync } from '../../api/status'
import type { Cluster, FiguresRange, Status } from '../../api/types'
import { StartButton } from '../../shared/demo/local'
import { FindingList } from '../../shared/health/FindingList'
import { ClusterHealthMark } from '../../shared/health/HealthMark'
import type { ShownColumn } from '../../shared/list/DataTable'
import { failedAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { causeText } from '../../shared/ui/Cause'
import { ClusterTile } from '../../shared/ui/ClusterTile'
import { StateBadge, stateText } from '../../shared/ui/Status'
import { Ago, For } from '../../shared/ui/time'
import { number, t } from '../../text'
import { TodoCell, WithoutFindings } from './HomeTodo'
import { Trend, worstOf, WorstService } from './HomeTraffic'
import { findingCount } from './worst'

const known = (row: Cluster): Status | undefined => row.status?.status
const recent = (row: Cluster) => known(row)?.requests?.recent

/** A figure that leads to the rows behind it; of a cluster that is away it is shown as old. */
function figure(row: Cluster, section: string, value: ReactNode, bad = false, to = href(['c', row.id, ...section.split('/').filter(Boolean)])): ReactNode {
  if (value === undefined) return ''
  const old = row.state !== 'up'
  return <a className={'plainly' + (old ? ' old-figure' : '')} tabIndex={-1} style={bad ? { color: 'var(--sb-down)' } : undefined} href={to}>{value}</a>
}

const whyOf = (row: Cluster): string | undefined => causeText(row.cause) ?? row.why
const downNames = (row: Cluster) => known(row)?.connections_down?.map((one) => `${one.name}: ${causeText(one.cause) ?? one.error ?? t('objects.unreachable')}`).join('\n')

const digits = (value: number) => (value >= 100 || Number.isInteger(value) ? 0 : 1)
const shown = (value: number | undefined) => (value === undefined ? undefined : number(value, digits(value)))

const states = ['down', 'critical', 'unknown', 'unsupported', 'warning', 'signedOut', 'stopped', 'ok']

/** lastHour returns the statistics that have been loaded for a row, for sorting, filters and CSV. */
export function columnsOfHome(lastHour: (row: Cluster) => FiguresRange | undefined, promotion: ShownColumn<Cluster>[] = [], openItems: (row: Cluster) => number | undefined = () => undefined): ShownColumn<Cluster>[] {
  return [
    { id: 'name', title: t('column.cluster'), standard: true, value: (row) => row.name, width: 164, show: (row) => <Name row={row} /> },
    { id: 'state', title: t('column.state'), standard: true, value: (row) => stateText(stateOf(row)), options: states.map(stateText), width: 136, show: (row) => <State row={row} /> },
    { id: 'todo', title: t('todo.heading'), standard: true, width: 88, value: openItems, show: (row) => <TodoCell cluster={row} /> },
    { id: 'findings', title: t('overview.attention'), standard: true, least: 168, value: findingCount, show: (row) => <Findings row={row} /> },
    ...promotion,
    { id: 'requests', title: t('chart.requests'), width: 76, value: (row) => lastHour(row)?.all.count, show: (row) => <Trend cluster={row} of="requests" /> },
    { id: 'failures', title: t('chart.failures'), width: 76, value: (row) => lastHour(row)?.all.failed, show: (row) => <Trend cluster={row} of="failures" /> },
    { id: 'latency', title: t('figures.p99'), width: 88, value: (row) => lastHour(row)?.all.p99_ms, show: (row) => <Trend cluster={row} of="latency" /> },
    { id: 'worst', title: t('home.worstService'), width: 108, value: (row) => worstOf(lastHour(row))?.name, show: (row) => <WorstService cluster={row} /> },
    { id: 'since', title: t('column.since'), value: (row) => row.since, width: 84, show: (row) => <For at={row.since} /> },
    { id: 'seen', title: t('column.seen'), value: (row) => row.seen, width: 82, show: (row) => <Ago at={row.seen} /> },
    { id: 'nodes', title: t('column.nodes'), width: 58, value: (row) => known(row)?.nodes.up, show: (row) => <NodeCounts row={row} /> },
    { id: 'partners', title: t('column.partners'), width: 76, value: (row) => known(row)?.connections_down?.length ?? (known(row) && 0), show: (row) => <Partners row={row} /> },
    { id: 'rate', title: t('column.rate'), align: 'right', width: 56, value: (row) => recent(row)?.per_second, show: (row) => figure(row, 'services', shown(recent(row)?.per_second)) },
    { id: 'errors', title: t('column.errorRate'), align: 'right', width: 73, value: (row) => recent(row)?.errors_per_second, show: (row) => figure(row, 'services', shown(recent(row)?.errors_per_second), (recent(row)?.errors ?? 0) > 0, sees(row, 'support') ? failedAt(row.id) : undefined) },
    { id: 'p99', title: t('column.p99'), align: 'right', width: 62, value: (row) => recent(row)?.p99_ms, show: (row) => figure(row, 'services', recent(row) && recent(row)?.count !== 0 ? shown(recent(row)?.p99_ms) : undefined) },
    { id: 'revision', title: t('column.revision'), align: 'right', width: 104, value: (row) => known(row)?.revision, show: (row) => <Revision row={row} /> },
    { id: 'level', title: t('column.level'), width: 84, value: (row) => level(row), options: [t('home.level'), t('home.notLevel'), t('status.unknown')], show: (row) => figure(row, 'nodes', level(row), inSync(known(row)) === false) },
    { id: 'change', title: t('column.updated'), width: 86, value: (row) => known(row)?.last_change?.at, show: (row) => figure(row, 'history', last(row, 'last_change')) },
    { id: 'backup', title: t('column.backup'), width: 95, value: (row) => known(row)?.last_backup?.at, show: (row) => last(row, 'last_backup') ?? '' },
    { id: 'environment', title: t('column.environment'), value: (row) => row.environment, width: 110 },
    { id: 'tag', title: t('column.tag'), value: (row) => row.tag, width: 100 },
    { id: 'account', title: t('column.account'), value: (row) => row.signed_in_as, width: 110, show: (row) => row.signed_in_as || <a className="plainly quiet" tabIndex={-1} href={href(['c', row.id, 'sign-in'])}>{t('home.signedOut')}</a> },
    { id: 'odb', title: t('column.odb'), value: (row) => known(row)?.odb.state, width: 100, show: (row) => { const odb = known(row)?.odb; return odb ? <StateBadge state={odb.state} /> : '' } },
    { id: 'known', title: t('home.known'), value: (row) => row.status?.at, width: 104, show: (row) => <Ago at={row.status?.at} /> },
    { id: 'why', title: t('overview.why'), value: whyOf, least: 160, show: (row) => <span title={whyOf(row)}>{whyOf(row)}</span> },
    { id: 'version', title: t('column.release'), value: (row) => known(row)?.version, width: 100 },
    { id: 'address', title: t('column.address'), value: (row) => row.url ?? row.urls[0], least: 180 },
  ]
}

function level(row: Cluster): string | undefined {
  const synced = inSync(known(row))
  if (synced === undefined) return known(row) && t('status.unknown')
  return t(synced ? 'home.level' : 'home.notLevel')
}

/** The age of the last change or backup. */
function last(row: Cluster, event: 'last_change' | 'last_backup'): ReactNode {
  const status = known(row)
  if (!status) return undefined
  return status[event] || hasHistory(status) ? <Ago at={status[event]?.at} /> : <span className="quiet" title={t('figures.away')}>{t('status.unknown')}</span>
}

/** The distinct versions of a cluster's nodes. */
const versionsOf = (row: Cluster) => [...new Set([known(row)?.version, ...row.status?.nodes.map((one) => one.version) ?? []])].filter(Boolean).join(', ')

function Name({ row }: { row: Cluster }) {
  return (
    <>
      <ClusterTile cluster={row} /> {row.name}
      <span className="home-second">
        {row.protected && <span className="tag" style={{ color: 'var(--sb-down)' }}>{t('add.protected')}</span>}
        {row.environment && <span className="tag">{row.environment}</span>}
      </span>
      <span className="home-second" title={versionsOf(row)}>{known(row) && <span className="cut">{t('column.version')} {versionsOf(row)}</span>}</span>
    </>
  )
}

function State({ row }: { row: Cluster }) {
  const status = known(row)
  const backup = status?.last_backup?.at
  const counts = row.state === 'up' && !!row.signed_in_as && known(row)?.nodes
  return (
    <>
      <ClusterHealthMark cluster={row} status={known(row)} />
      <span className="home-second">{counts ? t('home.nodesUp', { up: counts.up, n: counts.up + counts.down + counts.unknown }) : <For at={row.since} />}</span>
      {status && <span className="home-second"><span className="cut">{backup ? <>{t('home.backup')} <Ago at={backup} /></> : t(hasHistory(status) ? 'home.noBackup' : 'home.backupUnknown')}</span></span>}
    </>
  )
}

/** The most severe findings, or why there are none to show. */
function Findings({ row }: { row: Cluster }) {
  const health = currentHealth(row)
  if (row.stopped) return <StartButton cluster={row} />
  if (row.state !== 'up') return <span className="home-reason" title={whyOf(row)}>{whyOf(row)}</span>
  if (!row.signed_in_as) return <a className="home-wrapped" tabIndex={-1} href={href(['c', row.id, 'sign-in'])}>{t('home.signIn')}</a>
  if (row.unsupported) return <a className="home-wrapped" tabIndex={-1} href={href(['c', row.id])}>{t('unsupported.first')}</a>
  if (!health) return ''
  if (health.findings.length === 0) return <WithoutFindings cluster={row} />
  return <FindingList compact cluster={row} findings={health.findings} omitted={health.omitted} limit={2} />
}

/** The revision, and whether all nodes are at it. */
function Revision({ row }: { row: Cluster }) {
  const status = known(row)
  if (!status) return ''
  if (inSync(status) === undefined) return figure(row, 'history', shown(status.revision))
  return <span title={level(row)}>{figure(row, 'history', shown(status.revision))} {figure(row, 'nodes', status.level ? '✓' : <><span aria-hidden>≠ </span>{t('home.notLevel')}</>, !status.level)}<span className="sr">{level(row)}</span></span>
}

/** Partners that are down, with their names and reasons. */
function Partners({ row }: { row: Cluster }) {
  const status = known(row)
  if (!status) return ''
  const down = status.connections_down ?? []
  return <span title={downNames(row)}>{figure(row, 'd/outgoing', down.length === 0 ? '✓' : t('home.partnersDown', { n: down.length }), down.length > 0)}</span>
}

function NodeCounts({ row }: { row: Cluster }) {
  const counts = known(row)?.nodes
  if (!counts) return ''
  const all = counts.up + counts.down + counts.unknown
  return figure(row, 'nodes', t('home.nodesOf', { n: counts.up, of: all }), counts.up < all)
}
