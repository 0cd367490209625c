// Turns statistics and revisions into the series and markers of charts.
import type { FiguresRange, Revision } from '../../api/types'
import { t } from '../../text'
import { href } from '../router/router'
import { momentText } from './format'
import { intervalAt, type Marker } from './model'

export interface Traffic {
  edges: number[]
  /** Per second. */
  requests: number[]
  rejected: number[]
  /** Per interval. */
  failed: number[]
  /** In milliseconds; null for an interval without requests. */
  median: (number | null)[]
  p99: (number | null)[]
}

/**
 * The rate of an unfinished interval covers a sliding window of one full interval. Its count
 * alone would look like a drop, and extrapolating from a few seconds would produce spikes.
 */
export function trafficOf({ points = [], to }: Pick<FiguresRange, 'points' | 'to'>, unfinished: boolean): Traffic {
  const edges = points.length === 0 ? [] : [...points.map((point) => Date.parse(point.at)), Date.parse(to)]
  const seconds = (i: number) => ((edges[i + 1] ?? 0) - (edges[i] ?? 0)) / 1000
  const rates = (field: 'count' | 'refused') => points.map((point, i) => {
    const previous = points[i - 1]
    if (!unfinished || i < points.length - 1 || !previous) return point[field] / (Math.ceil(seconds(i) / 60) * 60)
    const window = Math.max(seconds(i - 1), seconds(i))
    return (point[field] + previous[field] * (1 - seconds(i) / window)) / window
  })
  const latency = (field: 'p50_ms' | 'p99_ms') => points.map((point) => (point.count > 0 ? point[field] : null))
  return { edges, requests: rates('count'), rejected: rates('refused'), failed: points.map((point) => point.failed), median: latency('p50_ms'), p99: latency('p99_ms') }
}

const isDeployment = (revision: Revision) => revision.changes.some((change) => change.kind === 'service')

/** The most revisions that a marker lists, and the most names per revision. */
const listed = 3

function describe(revision: Revision): string {
  const deployed = isDeployment(revision)
  const names = [...new Set(revision.changes.filter((change) => !deployed || change.kind === 'service').map((change) => change.name))]
  const what = names.slice(0, listed).join(', ') + (names.length > listed ? ' ' + t('chart.more', { n: names.length - listed }) : '')
  return `${momentText(Date.parse(revision.at))}: ${t(deployed ? 'chart.deployed' : 'chart.changed', { what, by: revision.actor })}`
}

/** Markers are at least this share of the time axis apart, so that none covers another. */
const spacing = 1 / 24

/** Revisions that are close together share the marker of the newest deployment, which links to their combined diff. */
export function markersOf(cluster: string, edges: readonly number[], revisions: readonly Revision[]): Marker[] {
  const near = ((edges.at(-1) ?? 0) - (edges[0] ?? 0)) * spacing
  const groups: { at: number; index: number; members: Revision[] }[] = []
  for (const revision of [...revisions].sort((a, b) => Number(isDeployment(b)) - Number(isDeployment(a)) || b.revision - a.revision)) {
    const at = Date.parse(revision.at)
    const index = intervalAt(edges, at)
    if (index < 0) continue
    const group = groups.find((one) => one.index === index || Math.abs(one.at - at) < near)
    if (group) group.members.push(revision)
    else groups.push({ at, index, members: [revision] })
  }
  return groups.map(({ at, members }) => {
    const numbers = members.map((one) => one.revision)
    return {
      at, major: members.some(isDeployment),
      lines: [...members.slice(0, listed).map(describe), ...(members.length > listed ? [t('chart.more', { n: members.length - listed })] : [])],
      href: href(['c', cluster, 'history', 'compare'], { from: String(Math.min(...numbers) - 1), to: String(Math.max(...numbers)) }),
    }
  })
}
