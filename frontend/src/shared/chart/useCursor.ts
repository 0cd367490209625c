// The cursor and selection of time charts, moved by pointer or keyboard and shared by all charts of a page.
import { type KeyboardEvent, type PointerEvent, useEffect, useId, useSyncExternalStore } from 'react'
import { go } from '../router/router'
import { pointerFraction } from '../ui/zoom'
import { intervalAt, type Marker, type Period, periodOf } from './model'

/** Instants, not indexes, so that the cursor stays in place when new data shifts the intervals. */
interface Cursor {
  /** The chart that receives the input. */
  owner: string
  at: number
  /** Where the selection starts. */
  anchor?: number | undefined
  by: 'pointer' | 'keyboard'
}

let shared: Cursor | undefined
const listeners = new Set<() => void>()

function share(next: Cursor | undefined): void {
  if (JSON.stringify(next) === JSON.stringify(shared)) return
  shared = next
  for (const listener of listeners) listener()
}

function subscribe(changed: () => void): () => void {
  listeners.add(changed)
  return () => listeners.delete(changed)
}

const release = (owner: string) => { if (shared?.owner === owner) share(undefined) }

export interface ChartActions {
  onZoom?: ((period: Period) => void) | undefined
  onZoomOut?: (() => void) | undefined
  /** The URL that a click or Enter opens for an interval or a selection. */
  linkOf?: ((period: Period) => string) | undefined
}

/** drawn are the edges as they appear on the time axis. */
export function useCursor(edges: readonly number[], drawn: readonly number[], markers: readonly Marker[], { onZoom, onZoomOut, linkOf }: ChartActions) {
  const owner = useId()
  const cursor = useSyncExternalStore(subscribe, () => shared)
  useEffect(() => () => release(owner), [owner])
  const last = edges.length - 2
  const clamp = (i: number) => Math.min(Math.max(i, 0), last)
  const indexOf = (at: number | undefined) => (at === undefined ? -1 : intervalAt(edges, at))
  const index = indexOf(cursor?.at)
  const anchor = indexOf(cursor?.anchor)
  const move = (by: Cursor['by'], to: number, from = -1) => share({ owner, by, at: edges[clamp(to)] ?? 0, anchor: edges[from] })
  const open = (period: Period) => { if (linkOf) go(linkOf(period)) }

  const under = (event: PointerEvent<HTMLElement>) => {
    const [from, to] = periodOf(drawn, 0, last)
    return intervalAt(drawn, Math.min(Math.max(from + pointerFraction(event.currentTarget, event.clientX) * (to - from), from), to - 1))
  }
  const dragged = () => (shared?.owner === owner && shared.by === 'pointer' ? indexOf(shared.anchor) : -1)
  const onPointerDown = (event: PointerEvent<HTMLElement>) => {
    if (event.button !== 0) return
    event.currentTarget.setPointerCapture(event.pointerId)
    move('pointer', under(event), under(event))
  }
  const onPointerUp = (event: PointerEvent<HTMLElement>) => {
    const [from, to] = [dragged(), under(event)]
    if (from < 0) return
    move('pointer', to)
    if (from === to) open(periodOf(edges, to))
    else onZoom?.(periodOf(edges, from, to))
  }

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    const at = index < 0 ? last : index
    const from = anchor < 0 ? at : anchor
    const target = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last }[event.key]
    const reach = anchor < 0 ? Math.floor(last / 4) : 0 // without a selection, zoom to the half around the cursor
    const marker = markers.find((one) => indexOf(one.at) === at)
    if (target !== undefined) move('keyboard', target, event.shiftKey ? from : -1)
    else if (event.key === '+' || event.key === '=') {
      move('keyboard', at)
      onZoom?.(periodOf(edges, clamp(from - reach), clamp(at + reach)))
    } else if (event.key === '-') onZoomOut?.()
    else if (event.key === 'Enter' && !event.shiftKey) open(periodOf(edges, from, at))
    else if (event.key === 'Enter' && marker) go(marker.href)
    else if (event.key === 'Escape' && cursor) share(undefined)
    else return
    event.preventDefault()
    event.stopPropagation()
  }

  const handlers = {
    onPointerDown, onPointerUp, onKeyDown,
    onPointerMove: (event: PointerEvent<HTMLElement>) => move('pointer', under(event), dragged()),
    onPointerLeave: () => { if (shared?.by === 'pointer') release(owner) },
    onFocus: () => { if (shared?.owner !== owner) move('keyboard', index < 0 ? last : index) },
    onBlur: () => release(owner),
  }
  /** index and anchor are -1 without a cursor or selection; by is set only for the chart that receives the input. */
  return { index, anchor, by: cursor?.owner === owner ? cursor.by : undefined, handlers }
}
