import './chart.css'
import { isolated, type Series } from './model'

const width = 100
const height = 20

/** A trend without axes, scaled from zero. It is plain SVG, because a list shows many. The label is its text alternative. */
export function Sparkline({ label, color, values }: Series) {
  const most = Math.max(0, ...values.map((value) => value ?? 0)) || 1
  const point = (i: number) => `${((width * (i + 0.5)) / values.length).toFixed(1)} ${(height * (1 - (values[i] ?? 0) / most)).toFixed(1)}`
  const line = values.map((value, i) => (value === null ? '' : (typeof values[i - 1] === 'number' ? 'L' : 'M') + point(i))).join('')
  const dots = isolated(values).map((i) => `M${point(i)}h0`).join('')
  return (
    <svg className="chart-sparkline" role="img" aria-label={label} viewBox={`0 0 ${width} ${height}`} preserveAspectRatio="none" style={{ color: `var(${color})` }}>
      <path d={line} strokeWidth={1.25} />
      <path d={dots} strokeWidth={3} />
    </svg>
  )
}
