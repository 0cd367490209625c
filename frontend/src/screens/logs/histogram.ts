import type { LogLine } from '../../api/types'

const stepSeconds = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 3 * 3600, 6 * 3600, 12 * 3600, 86_400]
const mostBars = 60

export interface Histogram {
  /** The boundaries of the bars in milliseconds. The first is the time of the oldest line, because nothing is known before it. */
  edges: number[]
  error: number[]
  warn: number[]
  other: number[]
}

/** Counts lines by time and level. There must be at least one line. */
export function histogramOf(lines: readonly Pick<LogLine, 'at' | 'level'>[]): Histogram {
  const times = lines.map((line) => Date.parse(line.at))
  const [from, to] = [times.reduce((a, b) => Math.min(a, b)), times.reduce((a, b) => Math.max(a, b))]
  const wanted = (to - from) / 1000 / mostBars
  const step = 1000 * (stepSeconds.find((seconds) => seconds >= wanted) ?? Math.ceil(wanted / 86_400) * 86_400)
  const start = Math.floor(from / step) * step
  const bars = Math.floor((to - start) / step) + 1
  const zeros = () => Array.from({ length: bars }, () => 0)
  const out = { edges: [from, ...zeros().map((_, i) => start + (i + 1) * step)], error: zeros(), warn: zeros(), other: zeros() }
  lines.forEach(({ level }, i) => {
    const counts = level.startsWith('error') ? out.error : level.startsWith('warn') ? out.warn : out.other
    const bar = Math.floor(((times[i] ?? from) - start) / step)
    counts[bar] = (counts[bar] ?? 0) + 1
  })
  return out
}
