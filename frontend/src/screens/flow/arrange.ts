// Positions the cards and routes of one connected component with dagre.
import { type EdgeLabel, Graph, type GraphLabel, layout as dagre, type NodeLabel } from '@dagrejs/dagre'
import { type Card, cardHeight, type Component, iconSize, type Route, sideOf } from './geometry'

type Drawing = Graph<GraphLabel, NodeLabel, EdgeLabel>

/** The time that dagre needs grows steeply with edges that skip columns. In a component with more edges, it gets only a spanning forest. */
const mostRouted = 80
/** How many edges all attempts for one component may have together. */
const attemptBudget = 240
const mostAttempts = 10

/** dagre's result depends on the order of its input. With `thorough`, several orders are tried, and the flattest edges win. */
export function arrange({ cards, routes: all }: Component, thorough: boolean): void {
  // The orders depend only on names, so that the same graph always looks the same.
  const routes = all.filter((route) => route.from !== route.to).sort((a, b) => (a.edge < b.edge ? -1 : 1))
  if (routes.length > 0) {
    const routed = routes.length > mostRouted ? forestOf(routes) : routes
    const attempts = thorough && routed.length >= cards.length ? Math.min(Math.floor(attemptBudget / routed.length), mostAttempts) : 1
    const drawings = Array.from({ length: attempts }, (_, seed) => draw(shuffled(routed, seed), routes))
    apply(drawings.reduce((best, next) => (climbOf(next) < climbOf(best) ? next : best)), cards, routed)
  }
  for (const route of all.filter((one) => one.points.length === 0)) {
    const [from, to] = [sideOf(route.from, 0), sideOf(route.to, 0)]
    route.label = { x: (from.x + to.x) / 2, y: route.from === route.to ? route.from.y - 12 : (from.y + to.y) / 2 }
  }
}

/** A repeatable order; seed 0 leaves it unchanged. */
const shuffled = (routes: readonly Route[], seed: number): Route[] =>
  routes.map((route, i) => ({ route, key: (seed * (i + 1) ** 2 * 7919) % 1009 })).sort((a, b) => a.key - b.key).map(({ route }) => route)

function draw(routed: readonly Route[], all: readonly Route[]): Drawing {
  const graph: Drawing = new Graph<GraphLabel, NodeLabel, EdgeLabel>().setGraph({ rankdir: 'LR', nodesep: 22, edgesep: 14, ranksep: 4 })
  for (const { from, to } of routed) graph.setEdge(from.id, to.id, { width: 12, height: 18, labelpos: 'c' })
  for (const card of new Set(all.flatMap((route) => [route.from, route.to]))) {
    // Labels need space between the icons, and many edges need more to fan out.
    const fan = Math.max(graph.inEdges(card.id)?.length ?? 0, graph.outEdges(card.id)?.length ?? 0)
    graph.setNode(card.id, { width: Math.max(card.width, 84, Math.min(24 * fan, 400)), height: cardHeight })
  }
  dagre(graph)
  return graph
}

/** The vertical distance that all edges cover. */
const climbOf = (graph: Drawing): number =>
  graph.edges().reduce((sum, { v, w }) => sum + Math.abs((graph.node(v).y ?? 0) - (graph.node(w).y ?? 0)), 0)

function apply(graph: Drawing, cards: readonly Card[], routed: readonly Route[]): void {
  const left = Math.min(...cards.map((card) => (graph.node(card.id).x ?? 0) - card.width / 2))
  const raise = (cardHeight - iconSize) / 2 // from the center of a card to that of its icon
  for (const card of cards) {
    const { x = 0, y = 0 } = graph.node(card.id)
    Object.assign(card, { x: x - left - card.width / 2, y: y - cardHeight / 2 })
  }
  for (const route of routed) {
    const { points = [], x = 0, y = 0 } = graph.edge(route.from.id, route.to.id)
    route.points = points.slice(1, -1).map((point) => ({ x: point.x - left, y: point.y - raise }))
    route.label = { x: x - left, y: y - raise }
  }
}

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
