// Which messages are wanted: as the address has it, and as the API takes it.
import type { MessageQuery } from '../../api/types'
import { instantsOf } from '../list/range'
import { type MessageFilter, messageFields } from '../router/behind'

export const outcomes = ['done', 'failed', 'refused', 'slow'] as const
export type Outcome = (typeof outcomes)[number]

/** The filter of an address; several outcomes stand in one word, with commas between. */
export const filterOf = (query: Record<string, string>): MessageFilter => Object.fromEntries(messageFields.flatMap((name) => (query[name] ? [[name, query[name]]] : [])))

export const outcomesOf = (filter: MessageFilter): Outcome[] => outcomes.filter((one) => filter.outcome?.split(',').includes(one))

/** The filter with one outcome more or less. */
export function toggled(filter: MessageFilter, outcome: Outcome): MessageFilter {
  const now = outcomesOf(filter)
  const next = outcomes.filter((one) => (one === outcome) !== now.includes(one))
  return { ...filter, outcome: next.join(',') || undefined }
}

/** What the API is asked, with the instants that the range means now. */
export function wantedOf(filter: MessageFilter, now = Date.now()): MessageQuery {
  const { last, from, to, outcome: _, unresolved, ...rest } = filter
  const chosen = outcomesOf(filter)
  return { ...rest, ...(chosen.length > 0 && { outcome: chosen }), ...(unresolved && { unresolved: true }), ...instantsOf({ last, from, to }, now) }
}

/** Whether time goes on within the filter: what has an end lies back. */
export const isOpen = ({ last, to }: MessageFilter): boolean => !!last || !to

/** The options of `signalbox messages` that select the same. */
export const optionsOf = (query: MessageQuery): string[] => [
  ...(query.outcome ?? []).flatMap((one) => ['--outcome', one]),
  ...(['channel', 'job', 'service', 'invoked', 'outgoing', 'node', 'search', 'key', 'cause'] as const).flatMap((name) => (query[name] ? ['--' + name, query[name]] : [])),
  ...(query.unresolved ? ['--unresolved'] : []),
  ...(query.from ? ['--since', query.from] : []),
  ...(query.to ? ['--until', query.to] : []),
]
