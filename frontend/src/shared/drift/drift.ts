// The promotions that a cluster has received, and its local changes since then.
import * as z from 'zod/mini'
import * as api from '../../api/operations'
import type { Cluster, DriftItem, DriftReport, Promotion } from '../../api/types'
import { t } from '../../text'

export const fetchDrift = (cluster: string, signal: AbortSignal): Promise<DriftReport> => api.drift(cluster, {}, { signal })

export const summaryShape = z.object({
  at: z.iso.datetime(),
  /** Newest first. */
  promotions: z.array(z.object({ source: z.string(), source_name: z.string(), source_revision: z.number() })),
  /** The number of definitions and packages with local changes. */
  changed: z.number(),
})

/** What Home shows and stores. It contains no values, authors or reasons. */
export type Summary = z.infer<typeof summaryShape>

export const summaryKey = (cluster: string): string[] => ['c', cluster, 'drift summary']

export const keyOf = (item: DriftItem): string => `${item.kind}/${item.name}`

export type ChangedObject = [DriftItem, ...DriftItem[]]

/** Groups by ID, because a definition can be renamed to the name of a deleted one. */
export function byObject(items: readonly DriftItem[]): ChangedObject[] {
  const groups = new Map<string, ChangedObject>()
  for (const item of items) {
    const group = groups.get(item.target_id)
    groups.set(item.target_id, group ? [...group, item] : [item])
  }
  return [...groups.values()]
}

export function summarize({ promotions, items }: DriftReport): Summary {
  return {
    at: new Date().toISOString(),
    promotions: promotions.map(({ source, source_name = '', source_revision = 0 }) => ({ source, source_name, source_revision })),
    changed: byObject(items).length,
  }
}

/** A cluster's ID is the fingerprint of its first CA. Until its status has been read, the current CA stands in. */
const sourceId = (cluster: Cluster): string => cluster.status?.status.cluster_id ?? cluster.fingerprint.replace('sha256:', '')

/** The saved clusters that have a source's ID. A cluster restored from a backup shares the ID of the original. */
export const sourcesOf = (source: string, target: Cluster, clusters: readonly Cluster[]): Cluster[] =>
  clusters.filter((one) => source !== '' && one.id !== target.id && sourceId(one) === source)

/** Prefers the name under which the source is saved in the app. */
export function sourceName(promotion: Pick<Promotion, 'source' | 'source_name'>, target: Cluster, clusters: readonly Cluster[]): string {
  const [saved, ambiguous] = sourcesOf(promotion.source, target, clusters)
  return saved && !ambiguous ? saved.name : promotion.source_name || promotion.source || t('promoted.unnamed')
}
