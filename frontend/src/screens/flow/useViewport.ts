// The viewport moves only for a new layout, a resized window, or on the user's request.
import { useOptionsStore, useReactFlow, useReactFlowStoreApi, useViewportStore } from '@xyflow/react'
import { type KeyboardEvent, useEffectEvent, useLayoutEffect } from 'react'
import { type Card, cardHeight } from './geometry'
import type { Layout } from './layout'
import { margin, openingZoom, wholeZoom } from './zoom'

const panStep = 80
const panKeys: Readonly<Record<string, [number, number]>> = { ArrowLeft: [1, 0], ArrowRight: [-1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] }

/** Centers a length that fits; otherwise centers the anchor, without showing space beyond the ends. */
const offset = (view: number, length: number, anchor: number) =>
  (length <= view - 2 * margin + 1 ? (view - length) / 2 : Math.max(Math.min(view / 2 - anchor, margin), view - margin - length))

/** The shift that brings a span into a view. */
const shift = (start: number, end: number, view: number) => Math.max(margin - start, 0) || Math.min(view - margin - end, 0)

export function useViewport(layout: Layout) {
  const flow = useReactFlow()
  const store = useReactFlowStoreApi().viewportStore
  const movable = useOptionsStore((state) => state.panZoom !== null)
  const width = useViewportStore((state) => (movable ? state.width : 0))
  const fit = (layout: Layout, zoomOf: typeof wholeZoom) => {
    const { width, height } = store.getState()
    const zoom = zoomOf(layout, { width, height })
    const { x = 0, y = 0 } = layout.cards[0] ?? {}
    void flow.setViewport({ zoom, x: offset(width, layout.width * zoom, x * zoom), y: offset(height, layout.height * zoom, y * zoom) })
  }
  const start = useEffectEvent(fit)
  useLayoutEffect(() => { if (width > 0) start(layout, openingZoom) }, [width, layout])
  const pan = (dx: number, dy: number) => {
    const { x, y, zoom } = flow.getViewport()
    void flow.setViewport({ x: x + dx, y: y + dy, zoom })
  }
  return {
    fitAll: () => fit(layout, wholeZoom),
    /** Pans just enough to show one of the cards, left of a panel of some width. */
    reveal: (cards: readonly Card[], covered: number) => {
      const { width, height, transform: [x, y, zoom] } = store.getState()
      const [nearest] = cards
        .map((card) => [shift(x + card.x * zoom, x + (card.x + card.width) * zoom, width - covered), shift(y + card.y * zoom, y + (card.y + cardHeight) * zoom, height)] as const)
        .sort((a, b) => Math.hypot(...a) - Math.hypot(...b))
      if (nearest) pan(...nearest)
    },
    onKeyDown: (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return
      const direction = panKeys[event.key]
      if (direction) pan(direction[0] * panStep, direction[1] * panStep)
      else if (event.key === '+' || event.key === '=') void flow.zoomIn()
      else if (event.key === '-') void flow.zoomOut()
      else return
      event.preventDefault()
    },
  }
}
