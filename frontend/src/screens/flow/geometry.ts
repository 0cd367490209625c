// The shapes of a layout.
import type { Point } from '@dagrejs/dagre'

/** A card is a square icon with the name below it. Edges attach to the icon. */
export const iconSize = 32
export const cardHeight = 50

export interface Card extends Point {
  id: string
  element: string
  width: number
  repeated: boolean
}

export interface Route {
  edge: string
  from: Card
  to: Card
  /** Between the two icons. */
  points: Point[]
  label: Point
}

export interface Component {
  cards: Card[]
  routes: Route[]
}

/** The left side (-1), the center (0) or the right side (1) of a card's icon. */
export const sideOf = (card: Card, side: number): Point => ({ x: card.x + (card.width + side * iconSize) / 2, y: card.y + iconSize / 2 })

/** The SVG path of a route: a smooth curve that leaves and enters the icons horizontally. */
export function pathOf({ from, to, points }: Route): string {
  const forward = sideOf(to, 0).x >= sideOf(from, 0).x ? 1 : -1
  const [start, end] = [sideOf(from, forward), sideOf(to, -forward)]
  if (from === to) return `M${start.x},${start.y} c28,-38 ${-iconSize - 28},-38 ${-iconSize},0`
  const all = [start, ...points, end]
  // The harmonic mean of the neighboring slopes keeps the curve from overshooting.
  const slopes = all.map((point, i) => {
    const [before, after] = [all[i - 1], all[i + 1]]
    if (!before || !after) return 0
    const [a, b] = [(point.y - before.y) / (point.x - before.x), (after.y - point.y) / (after.x - point.x)]
    return a * b > 0 ? (3 * a * b) / (a + b) : 0
  })
  return all.map((point, i) => {
    const before = all[i - 1]
    if (!before) return `M${point.x},${point.y}`
    const dx = (point.x - before.x) / 3
    return `C${before.x + dx},${before.y + dx * (slopes[i - 1] ?? 0)} ${point.x - dx},${point.y - dx * (slopes[i] ?? 0)} ${point.x},${point.y}`
  }).join(' ')
}
