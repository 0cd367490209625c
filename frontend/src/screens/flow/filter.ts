// Which part of the graph the map shows.
import { byImportance, byTraffic, type Edge, type Element, type Graph, hasProblem, isUnusedBuiltIn } from './graph'

export interface Filter {
  /** KIND/NAME */
  focus?: string | undefined
  search?: string | undefined
  problems?: boolean
  builtIn?: boolean
  /** The maximum number of elements. Edges are limited to twice as many. */
  limit: number
}

export interface Part {
  /** The most important first. */
  elements: Element[]
  edges: Edge[]
  /** The number of elements that the filter selects, before the limit. */
  total: number
  /** Whether the limit omits elements or edges. */
  truncated: boolean
}

/** How many downstream elements come with each element when the map is truncated. */
const flowSize = 12

export const isFocus = (element: Element, focus: string | undefined): boolean => `${element.kind}/${element.name}` === focus

export const isMatch = (element: Element, search: string | undefined): boolean =>
  !!search && `${element.name} ${element.detail ?? ''}`.toLowerCase().includes(search.toLowerCase())

/** The seeds and everything that they reach in one direction, nearest first. */
function reach(seeds: Iterable<Element>, direction: 'up' | 'down', most = Infinity): Set<Element> {
  const found = new Set(seeds)
  for (const element of found) {
    for (const edge of direction === 'up' ? element.incoming : element.outgoing) {
      if (found.size >= most) return found
      found.add(direction === 'up' ? edge.source : edge.target)
    }
  }
  return found
}

const around = (seeds: readonly Element[]) => new Set([...reach(seeds, 'up'), ...reach(seeds, 'down')])

/** The flows that contain a problem. Failed calls of a shared target do not select its other callers. */
function problemFlows(graph: Graph): Set<Element> {
  const failing = [...graph.edges.values()].filter((edge) => edge.failed)
  const seeds = [...graph.elements.values()].filter((one) => hasProblem(one) && (one.findings.length > 0 || one.undefined || !one.incoming.some((edge) => edge.failed)))
  return new Set([...around(seeds), ...reach(failing.map((edge) => edge.source), 'up'), ...reach(failing.map((edge) => edge.target), 'down')])
}

export function partOf(graph: Graph, { focus, search, problems, builtIn, limit }: Filter): Part {
  const all = [...graph.elements.values()]
  const isWanted = (one: Element) => isFocus(one, focus) || isMatch(one, search)
  const sets = [
    focus && around(all.filter((one) => isFocus(one, focus))), search && around(all.filter((one) => isMatch(one, search))), problems && problemFlows(graph),
  ].filter((set) => set instanceof Set)
  const ranked = all.filter((one) => sets.every((set) => set.has(one)) && (builtIn || isWanted(one) || !isUnusedBuiltIn(one))).sort(byImportance)
  const ordered = [...new Set([...ranked.filter(isWanted), ...ranked])]
  const shown = ordered.length > limit ? topFlows(ordered, limit) : new Set(ordered)
  const edges = [...shown].flatMap((one) => one.outgoing.filter((edge) => shown.has(edge.target)))
  const tooMany = edges.length > 2 * limit
  return { elements: [...shown], edges: tooMany ? edges.sort(byTraffic).slice(0, 2 * limit) : edges, total: ordered.length, truncated: tooMany || shown.size < ordered.length }
}

/** Adds elements in order, each with its main path upstream and its nearest elements downstream, until the limit. */
function topFlows(ordered: readonly Element[], limit: number): Set<Element> {
  const allowed = new Set(ordered)
  const shown = new Set<Element>()
  for (const element of ordered) {
    const path = new Set([element])
    for (const one of path) {
      const [main] = one.incoming.filter((edge) => allowed.has(edge.source)).sort(byTraffic)
      if (main && path.size < flowSize) path.add(main.source)
    }
    const added = new Set([...path, ...reach([element], 'down', flowSize)].filter((one) => allowed.has(one) && !shown.has(one)))
    if (shown.size + added.size > limit) break
    for (const one of added) shown.add(one)
  }
  return shown
}
