// The figures of each name, as a list to search, to order and to save.
import { useMemo } from 'react'
import type { FiguresRange, RangeFigures } from '../../api/types'
import type { Scope } from '../../shared/chart/queries'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { number, t } from '../../text'
import { growth } from './growth'
import type { Behind } from './Statistics'

export function FiguresTable({ scope, data, behind, pick }: { scope: Scope; data: FiguresRange; behind: Behind; pick: (name: string) => string }) {
  const columns = columnsOf(scope, data.all, behind)
  const rows = useMemo(() => data.items.filter((one) => one.count > 0), [data.items])
  return (
    <div className="filling">
      <DataTable name={'statistics.' + scope} label={t('place.statistics')} rows={rows} columns={columns} id={(row) => row.name} text={(row) => row.name} open={(row) => pick(row.name)} empty={null} />
    </div>
  )
}

function columnsOf(scope: Scope, all: RangeFigures, behind: Behind): ShownColumn<RangeFigures>[] {
  const figure = (id: string, title: string, value: (row: RangeFigures) => number | undefined, { digits = 0, standard = false, width = 76 } = {}): ShownColumn<RangeFigures> => ({
    id, title, standard, align: 'right', width, value, show: (row) => { const n = value(row); return n === undefined ? '–' : number(n, digits) },
  })
  const linked = (id: string, title: string, of: (row: RangeFigures) => number, outcome: string | undefined): ShownColumn<RangeFigures> => ({
    id, title, standard: true, align: 'right', width: 82, value: of,
    show: (row) => {
      const to = of(row) > 0 ? behind(row.name, { outcome }) : undefined
      const bad = outcome === 'failed' && of(row) > 0 ? 'bad-text' : undefined
      return to ? <a className={bad ?? 'plainly'} tabIndex={-1} href={to}>{number(of(row))}</a> : <span className={bad}>{number(of(row))}</span>
    },
  })
  const part = (value: number, of: number) => (of > 0 ? (100 * value) / of : 0)
  const grown = (now: number, before: number | undefined) => { const by = growth(now, before); return by === undefined ? undefined : 100 * by }
  const ms = { digits: 1, standard: true }
  return [
    { id: 'name', title: t(`statistics.one.${scope}`), standard: true, least: 150, value: (row) => row.name },
    linked('count', t('figure.count'), (row) => row.count, undefined),
    linked('failed', t('figure.failed'), (row) => row.failed, 'failed'),
    linked('refused', t('figure.refused'), (row) => row.refused, 'refused'),
    figure('mean', t('statistics.mean'), (row) => row.mean_ms, ms),
    figure('p50', 'p50 ms', (row) => row.p50_ms, { digits: 1 }),
    figure('p90', 'p90 ms', (row) => row.p90_ms, { digits: 1 }),
    figure('p95', 'p95 ms', (row) => row.p95_ms, { digits: 1 }),
    figure('p99', 'p99 ms', (row) => row.p99_ms, ms),
    figure('p999', 'p99.9 ms', (row) => row.p999_ms, { digits: 1 }),
    figure('min', t('statistics.min'), (row) => row.min_ms, { digits: 1 }),
    figure('max', t('statistics.max'), (row) => row.max_ms, { digits: 1 }),
    figure('rate', t('figure.rate'), (row) => row.per_second, { digits: 2 }),
    figure('time', t('statistics.time'), (row) => part(row.total_ms, all.total_ms), { digits: 1, standard: true, width: 84 }),
    figure('usage', t('statistics.usage'), (row) => part(row.count, all.count), { digits: 1, width: 84 }),
    figure('grown', t('statistics.grown'), (row) => grown(row.count, row.before?.count), { standard: true, width: 92 }),
    figure('slower', t('statistics.slower'), (row) => grown(row.mean_ms, row.before?.mean_ms), { width: 92 }),
    figure('in', t('messages.in'), (row) => row.bytes_in, { width: 92 }),
    figure('out', t('messages.out'), (row) => row.bytes_out, { width: 92 }),
  ]
}
