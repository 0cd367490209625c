// Everything that the palette can open. The definitions of all reachable clusters are read when it opens, and cached for a minute.
import { useQueries, useQuery } from '@tanstack/react-query'
import * as api from '../api/operations'
import { allDefinitions, useFixed } from '../api/queries'
import { isReadable } from '../api/reachability'
import type { Cluster } from '../api/types'
import { href } from '../shared/router/router'
import { kindName } from '../shared/ui/kinds'
import { loadLanguage, t, useLanguage } from '../text'
import { type Keywords, appTargets, clusterTargets, type Item } from './targets'

/** `near` has the screens and actions of the current cluster and of the app. `far` has those of other clusters, and all definitions. */
export function useTargets(clusters: Cluster[], current: Cluster | undefined): { near: Item[]; far: Item[] } {
  const fixed = useFixed()
  const language = useLanguage()
  const keywords = useQuery({ queryKey: ['keywords'], staleTime: Infinity, queryFn: loadKeywords }).data ?? {}
  const listed = clusters.filter((one) => !one.unsupported && (one === current || one.signed_in_as))
  // The key is that of useKinds, so the sidebar's cluster has its lists at once.
  const kinds = useQueries({
    queries: listed.map((cluster) => ({
      queryKey: ['c', cluster.id, 'kinds'], enabled: isReadable(cluster), staleTime: 60_000,
      queryFn: async ({ signal }: { signal: AbortSignal }) => (await api.listKinds(cluster.id, {}, { signal })).items,
    })),
  })
  const objects = useQueries({
    queries: listed.filter(isReadable).map((cluster) => ({
      queryKey: ['c', cluster.id, 'palette', language], staleTime: 60_000, queryFn: ({ signal }: { signal: AbortSignal }) => readObjects(cluster, signal),
    })),
  })
  const targets = listed.flatMap((cluster, i) => clusterTargets(keywords, { cluster, current: cluster === current, fixed, kinds: (cluster.signed_in_as && kinds[i]?.data) || [] }))
  return {
    near: [...targets.filter((item) => !item.elsewhere), ...appTargets(keywords, fixed)],
    far: [...targets.filter((item) => item.elsewhere), ...objects.flatMap((result) => result.data ?? [])],
  }
}

async function readObjects(cluster: Cluster, signal: AbortSignal): Promise<Item[]> {
  const kinds = (await api.listKinds(cluster.id, {}, { signal })).items
  const [integrations, lists] = await Promise.all([readIntegrations(cluster, signal), Promise.all(kinds.map((kind) => allDefinitions(cluster.id, kind.name, signal)))])
  const definitions = kinds.flatMap((kind, i) => (lists[i] ?? []).map((one) => ({ title: one.name, hint: `${kindName(kind)} · ${cluster.name}`, to: href(['c', cluster.id, 'd', kind.name, one.name]) })))
  return [...integrations, ...definitions] // an integration precedes its channel, which has the same name
}

/** If this list fails, the definitions must still be found. */
async function readIntegrations(cluster: Cluster, signal: AbortSignal): Promise<Item[]> {
  const list = await api.listIntegrations(cluster.id, {}, { signal }).catch(() => undefined)
  return list?.items.map(({ name }) => ({ title: name, hint: `${t('palette.integration')} · ${cluster.name}`, to: href(['c', cluster.id, 'integrations', name]) })) ?? []
}

/** The titles of every language are keywords too. */
async function loadKeywords(): Promise<Keywords> {
  const [{ keywords }] = await Promise.all([import('./keywords'), loadLanguage('de')])
  return keywords
}
