// The resource usage of a node, as the cards and the node's page show it.
import type { NodeResources } from '../../api/types'
import { bytes, number, t } from '../../text'

export interface Gauge {
  id: 'cpu' | 'memory' | 'disk' | 'requests'
  amount: number
  value: string
  /** What the value is relative to. */
  detail: string
  /** The share of the capacity, in percent; absent if that is unknown. */
  used?: number
}

const percent = (value: number) => t('chart.percent', { n: value })

export const gaugeName = (id: Gauge['id']): string => t(`node.gauge.${id}`)

export function gaugesOf(r: NodeResources): Gauge[] {
  const { memory_limit_bytes: limit = 0, disk_used_bytes: used = 0, disk_total_bytes: total = 0 } = r
  const disk = (100 * used) / total
  return [
    { id: 'cpu', amount: r.cpu_percent, value: percent(r.cpu_percent), detail: t('node.ofCores', { n: r.cpus }), used: r.cpu_percent },
    { id: 'memory', amount: r.memory_bytes, value: bytes(r.memory_bytes), detail: '', ...(limit > 0 && { detail: t('node.ofMemory', { size: bytes(limit) }), used: (100 * r.memory_bytes) / limit }) },
    total > 0
      ? { id: 'disk', amount: disk, value: percent(Math.floor(disk)), detail: t('node.diskFree', { free: bytes(total - used), size: bytes(total) }), used: disk }
      : { id: 'disk', amount: 0, value: '–', detail: '' },
    { id: 'requests', amount: r.requests_per_second, value: number(r.requests_per_second, r.requests_per_second < 10 ? 1 : 0), detail: t('node.lastMinute') },
  ]
}
