// The one time range of a page: it lives in the URL, and every change is a step for Back.
import { useMemo } from 'react'
import { instantsOf, lengthOf, type Range } from '../list/range'
import { go, href, useRoute } from '../router/router'
import type { Period } from './model'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
/** Statistics are retained for ten years. */
const longest = 3650 * day

export function usePageRange(usual = '1h'): [Range, (next: Range) => void] {
  const { path, query } = useRoute()
  const { last, from, to } = query
  const range = useMemo(() => (from || to ? { from, to } : { last: lengthOf(last) ? last : usual }), [last, from, to, usual])
  return [range, (next) => go(href(path, { ...query, last: undefined, from: undefined, to: undefined, ...next }))]
}

/** A period as a range of whole minutes, the resolution of statistics. */
export const rangeOf = ([from, to]: Period): Range => ({
  from: new Date(Math.floor(from / minute) * minute).toISOString(),
  to: new Date(Math.ceil(to / minute) * minute).toISOString(),
})

/** Twice the range, around its centre. A range that reaches the present follows it again. */
export function zoomedOut(range: Range, now = Date.now()): Range {
  const instants = instantsOf(range, now)
  const to = instants.to ? Date.parse(instants.to) : now
  const from = instants.from ? Date.parse(instants.from) : to - hour
  const length = Math.min(2 * Math.max(to - from, minute), longest)
  if (to + length / 4 < now) return rangeOf([to - 0.75 * length, to + length / 4])
  if (length >= 2 * day) return { last: `${Math.ceil(length / day)}d` }
  return { last: length >= hour ? `${Math.ceil(length / hour)}h` : `${Math.ceil(length / minute)}m` }
}
