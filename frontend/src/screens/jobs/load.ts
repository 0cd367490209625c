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
  /** Runs in the median hour. Only hours above it count as busy. */
  baseline: number
  /** Runs in the busiest hour; 0 if no hour is above the baseline. */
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
  return { days, cells, baseline, most: busy[0]?.calls ?? 0, busiest: busy.slice(0, 5) }
}

function emptyCell(start: number, hour: number): Cell | undefined {
  const day = new Date(start)
  const at = new Date(day.getFullYear(), day.getMonth(), day.getDate(), hour)
  return at.getHours() === hour ? { at: at.getTime(), calls: 0, jobs: [] } : undefined
}

/** The color level of an hour: 0 without runs, then 1 to 4 in proportion to its runs. Only the busiest hours have 5. */
export function levelOf(calls: number, { most }: Pick<LoadMap, 'most'>): number {
  return calls >= most ? 5 : Math.ceil((4 * calls) / most)
}
