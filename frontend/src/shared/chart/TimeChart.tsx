// A chart of values over time, with legend, tooltip, markers and zoom.
import { type ReactNode, useId, useLayoutEffect, useMemo, useRef, useState } from 'react'
import { t } from '../../text'
import './chart.css'
import { periodText } from './format'
import { inset, intervalAt, type Marker, paddedEdges, periodOf, type Series } from './model'
import { type ChartActions, useCursor } from './useCursor'
import { usePlot } from './usePlot'

export interface TimeChartProps extends ChartActions {
  title: string
  /** Shown next to the title, such as the total of the period. */
  summary?: ReactNode
  /** Bars are stacked counts. */
  kind?: 'lines' | 'bars'
  /** The boundaries of the intervals in milliseconds, ascending: one more than each series has values. */
  edges: readonly number[]
  series: readonly Series[]
  /** Formats a value with its unit. */
  format: (value: number) => string
  /** An additional tooltip line for an interval. */
  note?: (index: number) => string | undefined
  markers?: readonly Marker[]
  /** Whether the last interval is still in progress. */
  unfinished?: boolean
  /** Shown over the plot, when there is nothing to draw. */
  empty?: string | undefined
  height?: number | undefined
}

const noMarkers: readonly Marker[] = []

export function TimeChart(props: TimeChartProps) {
  const { title, summary, kind = 'lines', edges, series, format, markers = noMarkers, unfinished, empty, height = 168 } = props
  const plot = usePlot()
  const help = useId()
  const [hidden, setHidden] = useState<readonly string[]>([])
  const visible = useMemo(() => series.filter((one) => !hidden.includes(one.label)), [series, hidden])
  const drawn = useMemo(() => paddedEdges(edges), [edges])
  const { index, anchor, by, handlers } = useCursor(edges, drawn, markers, props)
  const last = edges.length - 2
  const [start, end] = periodOf(drawn, 0, last)
  const percent = (at: number) => (100 * (at - start)) / (end - start)
  const band = (a: number, b = a) => {
    const [from, to] = periodOf(drawn, a, b)
    return { left: `${percent(from)}%`, right: `${100 - percent(to)}%` }
  }
  const readout = by && index >= 0 ? readoutOf({ ...props, series: visible }, index, anchor) : undefined
  const toggle = (label: string) => setHidden(hidden.includes(label) ? hidden.filter((one) => one !== label) : [...hidden, label])
  return (
    <figure className="chart" aria-label={title}>
      <figcaption><strong>{title}</strong><span className="chart-summary">{summary}</span></figcaption>
      <div className="chart-body" style={{ height }}>
        {last >= 0 && plot && <plot.Plot kind={kind} edges={drawn} series={visible} format={format} />}
        <div className="chart-area" style={inset}>
          {empty && <span className="chart-empty"><span>{empty}</span></span>}
          {unfinished && last >= 0 && <span className="chart-unfinished" style={band(last)} />}
          {index >= 0 && <span className="chart-cursor" style={band(index, anchor < 0 ? index : anchor)} />}
          {last >= 0 && <div className="chart-input" role="application" tabIndex={0} aria-label={title} aria-describedby={help} {...handlers} />}
          {markers.filter((one) => intervalAt(edges, one.at) >= 0).map((one) => (
            <a key={one.at} className="chart-marker" data-major={one.major || undefined} style={{ left: `${percent(one.at)}%` }} tabIndex={-1} href={one.href} title={one.lines.join('\n')} aria-label={one.lines.join(', ')} />
          ))}
          {readout && <Tooltip readout={readout} position={(100 * (index + 0.5)) / (last + 1)} hint={hintOf(props, by === 'keyboard')} />}
        </div>
      </div>
      <div className="chart-legend">
        {series.map((one) => (
          <button key={one.label} type="button" aria-pressed={!hidden.includes(one.label)} onClick={() => toggle(one.label)}>
            <Swatch color={one.color} />{one.label}{index >= 0 && <b>{valueText(one, index, format)}</b>}
          </button>
        ))}
      </div>
      <span id={help} hidden>{hintOf(props, true)}</span>
      <span className="sr chart-readout" aria-live="polite" aria-atomic>{by === 'keyboard' && readout && [readout.period, ...readout.rows.map((row) => `${row.label} ${row.value}`), ...readout.notes].join(', ')}</span>
    </figure>
  )
}

const Swatch = ({ color }: { color: string }) => <i className="chart-swatch" style={{ background: `var(${color})` }} />

function valueText({ values }: Series, index: number, format: TimeChartProps['format']): string {
  const value = values[index]
  return typeof value === 'number' ? format(value) : t('chart.noData')
}

interface Readout {
  period: string
  rows: { label: string; color: string; value: string }[]
  notes: string[]
}

/** Describes the interval under the cursor, or the selection. */
function readoutOf({ edges, series, format, note, markers = [], unfinished }: TimeChartProps, index: number, anchor: number): Readout {
  if (anchor >= 0 && anchor !== index) return { period: t('chart.selected', { period: periodText(periodOf(edges, anchor, index)) }), rows: [], notes: [] }
  const period = periodText(periodOf(edges, index))
  return {
    period: unfinished && index === edges.length - 2 ? t('chart.unfinished', { period }) : period,
    rows: series.map((one) => ({ label: one.label, color: one.color, value: valueText(one, index, format) })),
    notes: [note?.(index) ?? '', ...markers.filter((one) => intervalAt(edges, one.at) === index).flatMap((one) => one.lines)].filter(Boolean),
  }
}

function hintOf({ onZoom, onZoomOut, linkOf, markers = [] }: TimeChartProps, keyboard: boolean): string {
  const hints = keyboard
    ? [t('chart.key.move'), onZoom && t('chart.key.zoom'), onZoomOut && t('chart.key.zoomOut'), linkOf && t('chart.key.open'), markers.length > 0 && t('chart.key.marker')]
    : [onZoom && t('chart.pointer.zoom'), linkOf && t('chart.pointer.open')]
  return hints.filter(Boolean).join(keyboard ? '\n' : ' · ')
}

/** It follows the cursor below the plot, or above it at the bottom of the window, so that it covers no data. The position is a percentage of the plot's width. */
function Tooltip({ readout, position, hint }: { readout: Readout; position: number; hint: string }) {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    box.current?.toggleAttribute('data-above', false)
    box.current?.toggleAttribute('data-above', box.current.getBoundingClientRect().bottom > innerHeight)
  })
  return (
    <div ref={box} className="chart-tooltip" style={{ left: `${position}%`, transform: `translateX(-${position}%)` }} aria-hidden>
      <strong>{readout.period}</strong>
      {readout.rows.map((row) => <div key={row.label} className="chart-value"><Swatch color={row.color} />{row.label}<b>{row.value}</b></div>)}
      {readout.notes.length > 0 && <div className="chart-notes">{readout.notes.join('\n')}</div>}
      {hint && <div className="chart-hint">{hint}</div>}
    </div>
  )
}
