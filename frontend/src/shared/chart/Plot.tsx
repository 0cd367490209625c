// Draws axes, grid and series with uPlot. usePlot loads this file lazily. TimeChart handles all input:
// uPlot's own cursor supports neither the keyboard nor the CSS zoom of the desktop window.
import { useEffect, useRef, useState, useSyncExternalStore } from 'react'
import UPlot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import { tickText } from './format'
import { inset, isolated, type Series, stacked, tickSpacing, valueSteps } from './model'

interface Props {
  kind: 'lines' | 'bars'
  edges: readonly number[]
  series: readonly Series[]
  format: (value: number) => string
}

export function Plot(props: Props) {
  const theme = useSyncExternalStore(watchTheme, themeNow)
  return <Canvas key={theme} {...props} />
}

function Canvas({ kind, edges, series, format }: Props) {
  const host = useRef<HTMLDivElement>(null)
  const [size, setSize] = useState<{ width: number; height: number }>()
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setSize(entry && { width: entry.contentRect.width, height: entry.contentRect.height }))
    if (host.current) observer.observe(host.current)
    return () => observer.disconnect()
  }, [])
  // A few hundred points are cheap to draw and the plot holds no state, so every change recreates it.
  useEffect(() => {
    if (!host.current || !size || size.width <= inset.left + inset.right) return undefined
    const drawn = kind === 'bars' ? stacked(series).reverse() : series
    const centres = edges.slice(1).map((edge, i) => (edge + (edges[i] ?? edge)) / 2)
    const options = optionsOf({ kind, edges, series: drawn, format }, getComputedStyle(host.current))
    const plot = new UPlot({ ...options, ...size }, [centres, ...drawn.map((one) => [...one.values])], host.current)
    return () => plot.destroy()
  }, [kind, edges, series, format, size])
  return <div ref={host} className="chart-canvas" aria-hidden />
}

const wholeSteps = valueSteps.filter(Number.isInteger)

function optionsOf({ kind, edges, series, format }: Props, style: CSSStyleDeclaration): Omit<UPlot.Options, 'width' | 'height'> {
  const token = (name: string) => style.getPropertyValue(name).trim()
  const axis = { stroke: token('--sb-quiet'), font: `${style.fontSize} ${style.fontFamily}`, ticks: { show: false }, gap: 6 }
  const look = (color: string, first: boolean): UPlot.Series => (kind === 'bars'
    ? { fill: color, width: 0, paths: UPlot.paths.bars?.({ size: [0.8, 40] }) ?? (() => null), points: { show: false } }
    : { stroke: color, width: 1.5, ...(first && { fill: (plot) => translucent(plot.ctx, color) }), points: { show: false, size: 5, fill: color, filter: (plot, i) => isolated(plot.data[i] ?? []) } })
  return {
    ms: 1, legend: { show: false }, cursor: { show: false }, padding: [inset.top, inset.right, 0, 0],
    scales: { x: { range: [edges[0] ?? 0, edges.at(-1) ?? 1] }, y: { range: (_plot, _min, max) => [0, max > 0 ? Math.max(max * 1.1, 0.01) : 1] } },
    axes: [
      { ...axis, size: inset.bottom, space: (_plot, _axis, from, to, width) => tickSpacing(width, to - from), grid: { show: false }, values: (_plot, ticks, _axis, _space, step) => ticks.map((at) => tickText(at, step)) },
      { ...axis, size: inset.left, space: 22, grid: { stroke: token('--sb-line'), width: 1 }, values: (_plot, ticks) => ticks.map(format), incrs: kind === 'bars' || !series.some((one) => one.values.some(Boolean)) ? wholeSteps : valueSteps },
    ],
    series: [{}, ...series.map((one, i) => look(token(one.color), i === 0))],
  }
}

/** A canvas normalizes any opaque CSS colour to #rrggbb, to which an alpha value can be appended. */
function translucent(context: CanvasRenderingContext2D, color: string): string {
  context.save()
  context.fillStyle = color
  const normal = context.fillStyle
  context.restore()
  return /^#\w{6}$/.test(normal) ? normal + '1f' : 'transparent'
}

/** A canvas does not follow CSS: it is redrawn when the colours change or the font has loaded. */
function themeNow(): string {
  const { mantineColorScheme, contrast } = document.documentElement.dataset
  return [mantineColorScheme, contrast === undefined, document.fonts.status].join()
}

function watchTheme(changed: () => void): () => void {
  const observer = new MutationObserver(changed)
  observer.observe(document.documentElement, { attributes: true })
  document.fonts.addEventListener('loadingdone', changed)
  return () => {
    observer.disconnect()
    document.fonts.removeEventListener('loadingdone', changed)
  }
}
