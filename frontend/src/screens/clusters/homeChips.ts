// What is wrong over all clusters, each with the clusters behind it.
import type { Cluster } from '../../api/types'
import type { Key } from '../../text'
import { findingCount, stateOf } from './health'
import type { HomeDrift } from './useDrifts'

export type ChipName = 'down' | 'critical' | 'unknown' | 'warning' | 'problems' | 'partners' | 'level' | 'drift' | 'signedOut' | 'ok'

interface Chip {
  name: ChipName
  text: Key
  state: string
  /** What is counted: the rows, or what they have of it. */
  n: number
  rows: Cluster[]
}

export function chips(clusters: readonly Cluster[], drifts?: ReadonlyMap<string, HomeDrift>): Chip[] {
  const chip = (name: ChipName, text: Key, state: string, is: (one: Cluster) => boolean, count?: (one: Cluster) => number): Chip => {
    const rows = clusters.filter(is)
    return { name, text, state, rows, n: count ? rows.reduce((sum, one) => sum + count(one), 0) : rows.length }
  }
  const problems = (one: Cluster) => findingCount(one) ?? 0
  const partners = (one: Cluster) => one.status?.status.connections_down?.length ?? 0
  return [
    chip('down', 'home.downN', 'down', (one) => stateOf(one) === 'down'),
    chip('critical', 'home.criticalN', 'down', (one) => stateOf(one) === 'critical'),
    chip('unknown', 'home.unknownN', 'unknown', (one) => stateOf(one) === 'unknown'),
    chip('warning', 'home.warningN', 'unknown', (one) => stateOf(one) === 'warning'),
    chip('problems', 'health.count', 'down', (one) => problems(one) > 0, problems),
    chip('partners', 'home.partnersN', 'down', (one) => partners(one) > 0, partners),
    chip('level', 'home.notLevelN', 'unknown', (one) => one.status?.status.level === false),
    chip('drift', 'promoted.changedN', 'unknown', (one) => !!drifts?.get(one.id)?.summary?.changed),
    chip('signedOut', 'home.signedOutN', '', (one) => !one.signed_in_as),
    chip('ok', 'home.healthyN', 'up', (one) => stateOf(one) === 'ok'),
  ]
}
