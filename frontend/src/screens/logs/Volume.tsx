// The histogram of the loaded lines.
import { useMemo } from 'react'
import type { Period, Series } from '../../shared/chart/model'
import { TimeChart } from '../../shared/chart/TimeChart'
import { number, t, time } from '../../text'
import { histogramOf } from './histogram'
import type { Line } from './log'

const format = (value: number) => number(value)

/** `partial` says that older lines match the filter but are not loaded. */
export function Volume({ lines, partial, onZoom }: { lines: readonly Line[]; partial: boolean; onZoom: (period: Period) => void }) {
  const [errors, warnings, others] = [t('logs.series.error'), t('logs.series.warn'), t('logs.series.other')]
  const { edges, series } = useMemo(() => {
    const { edges, error, warn, other } = histogramOf(lines)
    const series: Series[] = [
      { label: errors, color: '--sb-down', values: error },
      { label: warnings, color: '--sb-series-4', values: warn },
      { label: others, color: '--sb-series-1', values: other },
    ]
    return { edges, series }
  }, [lines, errors, warnings, others])
  const summary = t(partial ? 'logs.volume.partial' : 'logs.volume.all', { n: lines.length, time: time(new Date(edges[0] ?? 0)) })
  return <TimeChart title={t('logs.volume')} summary={summary} kind="bars" edges={edges} series={series} format={format} height={96} onZoom={onZoom} />
}
