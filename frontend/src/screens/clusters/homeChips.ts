// The summary of Home. Every chip counts clusters.
import { stateOf } from '../../api/reachability'
import { inSync } from '../../api/status'
import type { Cluster } from '../../api/types'
import type { Key } from '../../text'
import type { HomeDrift } from './useDrifts'

export type ChipName = 'down' | 'critical' | 'unknown' | 'unsupported' | 'warning' | 'partners' | 'level' | 'drift' | 'signedOut' | 'ok'

interface Chip {
  name: ChipName
  text: Key
  state: string
  n: number
  rows: Cluster[]
}

export function chips(clusters: readonly Cluster[], drifts?: ReadonlyMap<string, HomeDrift>): Chip[] {
  const chip = (name: ChipName, text: Key, state: string, is: (one: Cluster) => boolean): Chip => {
    const rows = clusters.filter(is)
    return { name, text, state, rows, n: rows.length }
  }
  return [
    chip('down', 'home.downN', 'down', (one) => stateOf(one) === 'down'),
    chip('critical', 'home.criticalN', 'down', (one) => stateOf(one) === 'critical'),
    chip('unknown', 'home.unknownN', 'unknown', (one) => stateOf(one) === 'unknown'),
    chip('unsupported', 'home.unsupportedN', 'unknown', (one) => stateOf(one) === 'unsupported'),
    chip('warning', 'home.warningN', 'unknown', (one) => stateOf(one) === 'warning'),
    chip('partners', 'home.partnersN', 'down', (one) => !!one.status?.status.connections_down?.length),
    chip('level', 'home.notLevelN', 'unknown', (one) => inSync(one.status?.status) === false),
    chip('drift', 'promoted.changedN', 'unknown', (one) => !!drifts?.get(one.id)?.summary?.changed),
    chip('signedOut', 'home.signedOutN', '', (one) => !one.signed_in_as),
    chip('ok', 'home.healthyN', 'up', (one) => stateOf(one) === 'ok'),
  ]
}
