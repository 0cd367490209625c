// Positions for a part of the graph: dagre lays out each connected component, and the components are packed.
import type { Point } from '@dagrejs/dagre'
import { arrange } from './arrange'
import type { Part } from './filter'
import { type Card, cardHeight, type Component, iconSize, type Route, sideOf } from './geometry'
import type { Element } from './graph'
import { type Box, pack } from './pack'

/** A source or target with more edges than this is repeated beside each neighbor. */
const mostShared = 12
/** On a map with at most this many cards, there is time to compare several arrangements. */
const smallMap = 60
const stripWidth = 900

export interface Layout extends Component {
  width: number
  height: number
}

/** Estimates the width of a name. Measuring would depend on whether the font has loaded. */
const widthOf = (name: string) => Math.min(Math.ceil(7.3 * name.length + 3.5 * (name.match(/[mwMW]/g) ?? []).length - 2.8 * (name.match(/[.ijlrtf]/g) ?? []).length) + 6, 220)

export function layoutOf(part: Pick<Part, 'elements' | 'edges'>): Layout {
  const { cards, routes } = cardsOf(part)
  const components = componentsOf(cards, routes)
  for (const component of components) arrange(component, cards.length <= smallMap)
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
