// The calls of the next days by the hour of the reader's clock.
import type { HourLoad } from '../../api/types'

/** An hour of a day; a day on which clocks go back has one that lasts two. */
export interface Cell {
  at: number
  calls: number
  jobs: string[]
}

export interface LoadMap {
  /** The first instant of each day. */
  days: number[]
  /** By day, then by hour; undefined where clocks leave the hour out. */
  cells: (Cell | undefined)[][]
  /** Runs in the median hour. Only hours above it are coloured, so that a frequent job does not fill the map. */
  baseline: number
  /** The fewest runs in an hour above the baseline, and the most; 0 if no hour is above it. */
  least: number
  most: number
  busiest: Cell[]
}

const dayOf = (at: number, more = 0) => {
  const date = new Date(at)
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + more).getTime()
}

/** Spreads loads over days from now on; hours without calls are there with none. */
export function mapOf(loads: readonly HourLoad[], now: number, count = 30): LoadMap {
  const days = Array.from({ length: count }, (_, i) => dayOf(now, i))
  const cells = days.map((start) => Array.from({ length: 24 }, (_, hour) => emptyCell(start, hour)))
  const place = new Map(days.map((start, i) => [start, i]))
  for (const load of loads) {
    const at = Date.parse(load.at)
    const cell = cells[place.get(dayOf(at)) ?? -1]?.[new Date(at).getHours()]
    if (!cell) continue
    cell.calls += load.calls
    cell.jobs = [...new Set([...cell.jobs, ...load.jobs])]
  }
  const hours = cells.flat().filter((cell) => cell !== undefined)
  const baseline = hours.map((cell) => cell.calls).sort((a, b) => a - b)[Math.floor(hours.length / 2)] ?? 0
  const busy = hours.filter((cell) => cell.calls > baseline)
  busy.sort((a, b) => b.calls - a.calls || a.at - b.at)
  return { days, cells, baseline, least: busy.at(-1)?.calls ?? 0, most: busy[0]?.calls ?? 0, busiest: busy.slice(0, 5) }
}

function emptyCell(start: number, hour: number): Cell | undefined {
  const day = new Date(start)
  const at = new Date(day.getFullYear(), day.getMonth(), day.getDate(), hour)
  return at.getHours() === hour ? { at: at.getTime(), calls: 0, jobs: [] } : undefined
}

/** How strongly an hour is coloured: 0 up to the baseline, 1 for the emptiest of the others, 5 for the busiest; 2 for all when none stands out. */
export function levelOf(calls: number, { least, most }: Pick<LoadMap, 'least' | 'most'>): number {
  if (calls < least) return 0
  return most < 1.5 * least ? 2 : 1 + Math.round((4 * (calls - least)) / (most - least || 1))
}
