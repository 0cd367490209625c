// The spans of a trace as a tree along one line of time.
import type { Span } from '../../api/types'

export interface Row {
  span: Span
  depth: number
  /** Where it begins and how long it is, as parts of the whole. */
  left: number
  width: number
  /** Milliseconds after the first span began. */
  after: number
}

export interface Timeline {
  rows: Row[]
  /** Milliseconds from the first beginning to the last end. */
  took: number
}

/**
 * Each span stands below the one within which it happened, in the order of time. The clocks of
 * nodes differ a little, so what another node did is moved into the span that asked for it.
 */
export function timelineOf(spans: readonly Span[]): Timeline {
  // IDs can be empty or repeated, so each span has one parent object, and the walk cannot revisit it.
  const byID = new Map(spans.map((span) => [span.id, span]))
  const below = new Map<Span | undefined, Span[]>()
  const at = new Map(spans.map((span) => [span, instantOf(span.start)]))
  for (const span of spans) {
    const parent = span.parent && span.parent !== span.id ? byID.get(span.parent) : undefined
    below.set(parent, [...(below.get(parent) ?? []), span])
  }
  const found: { span: Span; depth: number; start: number }[] = []
  const walk = (depth: number, outer: { span: Span; start: number } | undefined, moved: number) => {
    for (const span of [...(below.get(outer?.span) ?? [])].sort((a, b) => (at.get(a) ?? 0) - (at.get(b) ?? 0))) {
      const began = (at.get(span) ?? 0) + moved
      const start = outer && span.node !== outer.span.node ? within(began, span.took_ms, outer) : began
      found.push({ span, depth, start })
      walk(depth + 1, { span, start }, moved + start - began)
    }
  }
  walk(0, undefined, 0)
  const first = Math.min(...found.map((one) => one.start))
  const took = Math.max(0, ...found.map((one) => one.start + one.span.took_ms - first))
  const part = (ms: number) => (took > 0 ? ms / took : 0)
  return { took, rows: found.map(({ span, depth, start }) => ({ span, depth, after: start - first, left: part(start - first), width: part(span.took_ms) })) }
}

/** In milliseconds, with the fraction of one that a Date leaves out. */
const instantOf = (at: string): number => Math.floor(Date.parse(at) / 1000) * 1000 + 1000 * Number('0' + (/\.\d+/.exec(at)?.[0] ?? ''))

/** The nearest beginning at which something lies within what is around it. */
function within(start: number, took: number, outer: { span: Span; start: number }): number {
  const latest = outer.start + outer.span.took_ms - took
  return Math.max(outer.start, Math.min(start, latest))
}

/** The span where it went wrong first: the innermost one of those that failed. */
export function causeOf(spans: readonly Span[], message?: string): Span | undefined {
  const failed = timelineOf(spans).rows.filter(({ span }) => span.error && (message === undefined || span.message === message))
  return failed.reduce<Row | undefined>((best, row) => (best === undefined || row.depth > best.depth ? row : best), undefined)?.span
}
