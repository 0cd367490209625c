// The latest promotion of a cluster and its local changes, in a cell of its row.
import type { Cluster } from '../../api/types'
import type { ShownColumn } from '../../shared/list/DataTable'
import { href } from '../../shared/router/router'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import type { HomeDrift } from './useDrifts'

/** The column exists only if a cluster has received a promotion. */
export function promotionColumns(drifts: ReadonlyMap<string, HomeDrift>): ShownColumn<Cluster>[] {
  if (![...drifts.values()].some((one) => !!one.source)) return []
  return [{
    id: 'promotion', title: t('promoted.column'), automatic: true, width: 128,
    value: (row) => linesOf(drifts.get(row.id)).filter(Boolean).join(', '),
    show: (row) => <Cell cluster={row} drift={drifts.get(row.id)} />,
  }]
}

/** The source, its revision and the local changes, or one line that says why there are none. */
function linesOf(drift: HomeDrift | undefined): string[] {
  if (!drift?.summary) return drift?.error ? [t('promoted.unavailable')] : []
  const { summary: { promotions, changed }, source = '' } = drift
  const [latest, ...others] = promotions
  if (!latest) return [t('promoted.never')]
  return [
    others.length > 0 ? `${source} +${others.length}` : source,
    latest.source_revision > 0 ? t('history.revision', { n: latest.source_revision }) : '',
    changed > 0 ? t('promoted.changes', { n: changed }) : t('promoted.unchanged'),
  ]
}

function Cell({ cluster, drift }: { cluster: Cluster; drift: HomeDrift | undefined }) {
  const [first, revision, changes] = linesOf(drift)
  if (!drift || !first) return <span className="quiet">–</span>
  const { summary, stale, error } = drift
  return (
    <a className="home-promotion" data-stale={stale || undefined} tabIndex={-1} title={error ?? first} href={href(['c', cluster.id, 'drift'])}>
      <span className={changes ? 'cut' : 'small quiet cut'}>{first}</span>
      {revision && <span className="small quiet cut">{revision}</span>}
      {changes && (summary?.changed ? <span className="badge" data-tone="warning">{changes}</span> : <span className="small quiet cut">{changes}</span>)}
      {stale && summary && <span className="small quiet cut">{t('promoted.asOf')} <Ago at={summary.at} /></span>}
    </a>
  )
}
