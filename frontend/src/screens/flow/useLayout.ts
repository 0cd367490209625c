import { useState } from 'react'
import type { Filter, Part } from './filter'
import { hasProblem } from './graph'
import { type Layout, layoutOf } from './layout'

/**
 * The layout of a part. It is recomputed when the filter changes or `update` is called, never by
 * live data; `outdated` says that an update would show something else that matters.
 */
export function useLayout(part: Part, filter: Filter): { layout: Layout; outdated: boolean; update: () => void } {
  const key = JSON.stringify(filter)
  const [held, setHeld] = useState(() => ({ key, layout: layoutOf(part) }))
  const update = () => setHeld({ key, layout: layoutOf(part) })
  const { layout } = held
  if (held.key !== key || (layout.cards.length === 0) !== (part.elements.length === 0)) update()
  const placed = new Set(layout.cards.map((card) => card.element))
  const routed = new Set(layout.routes.map((route) => route.edge))
  // The ranking of a truncated map changes all the time; only a new problem is worth a notice.
  const outdated = part.truncated
    ? !part.elements.filter(hasProblem).slice(0, 10).every((one) => placed.has(one.id))
    : placed.size !== part.elements.length || !part.elements.every((one) => placed.has(one.id)) || !part.edges.every((edge) => routed.has(edge.id))
  return { layout, outdated, update }
}
