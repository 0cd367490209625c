// The data of a time chart and its geometry. Instants are milliseconds since 1970.

export interface Series {
  label: string
  /** A colour token of theme/tokens.css. */
  color: `--sb-${string}`
  /** One value per interval; null leaves a gap. */
  values: readonly (number | null)[]
}

/** Events at about the same time, such as deployments. */
export interface Marker {
  at: number
  /** One line per event. */
  lines: readonly string[]
  href: string
  /** Drawn filled instead of hollow. */
  major: boolean
}

/** The start and the exclusive end of a period. */
export type Period = readonly [from: number, to: number]

/** The index of the interval that contains an instant, or -1. Interval i is edges[i] to edges[i + 1]. */
export function intervalAt(edges: readonly number[], at: number): number {
  return edges.findIndex((edge, i) => edge <= at && at < (edges[i + 1] ?? -Infinity))
}

/** The period from interval a to interval b, in either order. */
export const periodOf = (edges: readonly number[], a: number, b = a): Period => [edges[Math.min(a, b)] ?? 0, edges[Math.max(a, b) + 1] ?? 0]

/** The edges as drawn: partial first and last intervals get the full width, so that they remain visible. */
export function paddedEdges(edges: readonly number[]): number[] {
  if (edges.length < 3) return [...edges]
  const inner = edges.slice(1, -1)
  const step = Math.max(...edges.slice(1).map((edge, i) => edge - (edges[i] ?? edge)))
  return [(inner[0] ?? 0) - step, ...inner, (inner.at(-1) ?? 0) + step]
}

/** The running totals of series, for stacked bars. */
export function stacked(series: readonly Series[]): Series[] {
  let below: readonly (number | null)[] = []
  return series.map((one) => {
    below = one.values.map((value, i) => (value ?? 0) + (below[i] ?? 0))
    return { ...one, values: below }
  })
}

/** The indexes of values between two gaps, which a line alone would not show. */
export const isolated = (values: ArrayLike<number | null | undefined>): number[] =>
  Array.from(values).flatMap((value, i) => (typeof value === 'number' && typeof values[i - 1] !== 'number' && typeof values[i + 1] !== 'number' ? [i] : []))

/** The space around the plot area in pixels, shared by the canvas and the elements above it. */
export const inset = { top: 16, right: 28, bottom: 24, left: 64 } as const

/** The distances between ticks of the value axis. Labels have two decimals at most, and would round multiples of 0.25. */
export const valueSteps = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, ...Array.from({ length: 12 }, (_, power) => [1, 2, 5].map((n) => n * 10 ** power)).flat()]

/** The minimum distance between ticks of the time axis in pixels. Labels have whole seconds, so closer ticks would repeat them. */
export const tickSpacing = (width: number, duration: number): number => Math.max(64, Math.floor((1000 * width) / duration))
