import { number, t, timeAs, took } from '../../text'
import type { Period } from './model'

const clock = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const
const date = { day: 'numeric', month: 'short' } as const

const isSameDay = (a: number, b: number) => new Date(a).toDateString() === new Date(b).toDateString()
const isMidnight = (at: number) => new Date(at).setHours(0, 0, 0, 0) === at

/** A label of the time axis; step is the distance between ticks. */
export function tickText(at: number, step: number): string {
  if (step >= 28 * 86_400_000) return timeAs(at, { month: 'short', year: 'numeric' })
  if (isMidnight(at)) return timeAs(at, date)
  return timeAs(at, step < 60_000 ? { ...clock, second: '2-digit' } : clock)
}

/** The time of day, with the date unless it is today. */
export const momentText = (at: number): string => timeAs(at, isSameDay(at, Date.now()) ? clock : { ...date, ...clock })

export function periodText([from, to]: Period): string {
  const time = to - from < 60_000 ? { ...clock, second: '2-digit' as const } : clock
  return `${timeAs(from, { ...date, ...time })} – ${timeAs(to, isSameDay(from, to) ? time : { ...date, ...time })}`
}

/** A number with about three significant digits. */
export const amount = (value: number): string => number(value, value < 1 ? 2 : value < 100 ? 1 : 0)

/** Like took, but precise enough to tell axis ticks apart. */
export const latencyText = (ms: number): string => (ms < 1 ? `${number(ms, 2)} ms` : ms < 60_000 ? took(ms) : `${number(ms / 1000)} s`)

const rateUnits = [['chart.per.second', 1], ['chart.per.minute', 60], ['chart.per.hour', 3600]] as const

/** The unit in which a rate per second is readable: the factor to convert to it, and its format. */
export function rateUnit(perSecond: number): { factor: number; format: (value: number) => string } {
  const [key, factor] = rateUnits.find(([, seconds]) => perSecond * seconds >= (seconds === 1 ? 2 : 0.99)) ?? rateUnits[perSecond > 0 ? 2 : 1]
  return { factor, format: (value) => t(key, { n: amount(value) }) }
}
