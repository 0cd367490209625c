// Positions for a part of the graph: dagre lays out each connected component, and the components are packed.
import { type EdgeLabel, Graph, type GraphLabel, layout as dagre, type NodeLabel, type Point } from '@dagrejs/dagre'
import type { Part } from './filter'
import type { Element } from './graph'
import { type Box, pack } from './pack'

/** A card is a square icon with the name below it. Edges attach to the icon. */
export const iconSize = 32
export const cardHeight = 50
/** A source or target with more edges than this is repeated beside each neighbor. */
const mostShared = 12
/** The time that dagre needs grows steeply with edges that skip columns. In a component with more edges, it gets only a spanning forest. */
const mostRouted = 80
const stripWidth = 900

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

export interface Layout {
  cards: Card[]
  routes: Route[]
  width: number
  height: number
}

type Component = Pick<Layout, 'cards' | 'routes'>

/** Estimates the width of a name. Measuring would depend on whether the font has loaded. */
const widthOf = (name: string) => Math.min(Math.ceil(7.3 * name.length + 3.5 * (name.match(/[mwMW]/g) ?? []).length - 2.8 * (name.match(/[.ijlrtf]/g) ?? []).length) + 6, 220)

export function layoutOf(part: Pick<Part, 'elements' | 'edges'>): Layout {
  const { cards, routes } = cardsOf(part)
  const components = componentsOf(cards, routes)
  for (const component of components) arrange(component)
  const offsets = pack(components.map(boxesOf), stripWidth)
  components.forEach((component, i) => {
    for (const point of [...component.cards, ...component.routes.flatMap((route) => [route.label, ...route.points])]) {
      point.x += offsets[i]?.x ?? 0
      point.y += offsets[i]?.y ?? 0
    }
  })
  const boxes = boxesOf({ cards, routes })
  return { cards, routes, width: Math.max(0, ...boxes.map((box) => box.x + box.width)), height: Math.max(0, ...boxes.map((box) => box.y + box.height)) }
}

/** The areas that cards and routes cover. */
function boxesOf({ cards, routes }: Component): Box[] {
  const around = (points: readonly Point[]): Box => {
    const [xs, ys] = [points.map((point) => point.x), points.map((point) => point.y)]
    const [x, y] = [Math.min(...xs), Math.min(...ys)]
    return { x, y, width: Math.max(...xs) - x, height: Math.max(...ys) - y }
  }
  return [...cards.map((card) => ({ ...card, height: cardHeight })), ...routes.map((route) => around([sideOf(route.from, 0), ...route.points, sideOf(route.to, 0)]))]
}

/** The left side (-1), the center (0) or the right side (1) of a card's icon. */
const sideOf = (card: Card, side: number): Point => ({ x: card.x + (card.width + side * iconSize) / 2, y: card.y + iconSize / 2 })

function cardsOf({ elements, edges }: Pick<Part, 'elements' | 'edges'>): Component {
  const degrees = new Map(elements.map((one) => [one, { in: 0, out: 0 }]))
  for (const { source, target } of edges) {
    const [from, to] = [degrees.get(source), degrees.get(target)]
    if (from) from.out++
    if (to) to.in++
  }
  const repeated = new Set([...degrees].filter(([, n]) => n.in * n.out === 0 && n.in + n.out > mostShared).map(([one]) => one))
  const cards = new Map<string, Card>()
  const cardOf = (element: Element, edge = '') => {
    const id = repeated.has(element) ? `${element.id} ${edge}` : element.id
    const card = cards.get(id) ?? { id, element: element.id, x: 0, y: 0, width: Math.max(widthOf(element.name), iconSize + 16), repeated: repeated.has(element) }
    cards.set(id, card)
    return card
  }
  for (const element of elements) if (!repeated.has(element)) cardOf(element)
  const routes = edges.map((edge) => ({ edge: edge.id, from: cardOf(edge.source, edge.id), to: cardOf(edge.target, edge.id), points: [], label: { x: 0, y: 0 } }))
  return { cards: [...cards.values()], routes }
}

/** The connected components, in the order of their first card. */
function componentsOf(cards: readonly Card[], routes: readonly Route[]): Component[] {
  const touching = new Map(cards.map((card): [Card, Route[]] => [card, []]))
  for (const route of routes) for (const card of new Set([route.from, route.to])) touching.get(card)?.push(route)
  const components: Component[] = []
  for (const first of touching.keys()) {
    const members = new Set([first])
    const own = new Set<Route>()
    for (const card of members) {
      for (const route of touching.get(card) ?? []) {
        own.add(route)
        members.add(route.from).add(route.to)
      }
      touching.delete(card)
    }
    components.push({ cards: [...members], routes: [...own] })
  }
  return components
}

/** Sets the positions within one component. */
function arrange(component: Component): void {
  // The order of insertion depends only on names, so that the same graph always looks the same.
  const routes = component.routes.filter((route) => route.from !== route.to).sort((a, b) => (a.edge < b.edge ? -1 : 1))
  if (routes.length > 0) {
    const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>().setGraph({ rankdir: 'LR', nodesep: 22, edgesep: 14, ranksep: 4 })
    const nodes = new Map([...new Set(routes.flatMap((route) => [route.from, route.to]))].map((card, i) => [card, String(i)]))
    const key = (card: Card) => nodes.get(card) ?? ''
    const routed = routes.length > mostRouted ? forestOf(routes) : routes
    // The weight keeps services that call each other close together.
    for (const { from, to } of routed) graph.setEdge(key(from), key(to), { width: 12, height: 18, labelpos: 'c', weight: isService(from) && isService(to) ? 3 : 1 })
    for (const [card, id] of nodes) {
      // Labels need space between the icons, and many edges need more to fan out.
      const fan = Math.max(graph.inEdges(id)?.length ?? 0, graph.outEdges(id)?.length ?? 0)
      graph.setNode(id, { width: Math.max(card.width, 84, Math.min(24 * fan, 400)), height: cardHeight })
    }
    dagre(graph)
    const left = Math.min(...[...nodes].map(([card, id]) => (graph.node(id).x ?? 0) - card.width / 2))
    const raise = (cardHeight - iconSize) / 2 // from the center of a card to that of its icon
    for (const [card, id] of nodes) {
      const { x = 0, y = 0 } = graph.node(id)
      Object.assign(card, { x: x - left - card.width / 2, y: y - cardHeight / 2 })
    }
    for (const route of routed) {
      const { points = [], x = 0, y = 0 } = graph.edge(key(route.from), key(route.to))
      route.points = points.slice(1, -1).map((point) => ({ x: point.x - left, y: point.y - raise }))
      route.label = { x: x - left, y: y - raise }
    }
  }
  for (const route of component.routes.filter((one) => one.points.length === 0)) {
    const [from, to] = [sideOf(route.from, 0), sideOf(route.to, 0)]
    route.label = { x: (from.x + to.x) / 2, y: route.from === route.to ? route.from.y - 12 : (from.y + to.y) / 2 }
  }
}

const isService = (card: Card) => card.element.startsWith('service/')

/** One incoming route for each card that has any, breadth first from the cards that have none. */
function forestOf(routes: readonly Route[]): Route[] {
  const outgoing = new Map(routes.map((route): [Card, Route[]] => [route.from, []]))
  for (const route of routes) outgoing.get(route.from)?.push(route)
  const targets = new Set(routes.map((route) => route.to))
  const seen = new Set<Card>()
  const forest: Route[] = []
  const grow = (queue: Card[]) => {
    for (const root of queue) seen.add(root)
    for (const card of queue) {
      for (const route of outgoing.get(card)?.filter(({ to }) => !seen.has(to)) ?? []) {
        seen.add(route.to)
        queue.push(route.to)
        forest.push(route)
      }
    }
  }
  grow([...outgoing.keys()].filter((card) => !targets.has(card)))
  for (const card of outgoing.keys()) if (!seen.has(card)) grow([card]) // a cycle without an entry
  return forest
}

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
