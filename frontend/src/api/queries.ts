// What is read, each under a key that begins with the cluster it is of, so that one event
// makes all of a cluster's screens read anew.
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import { ApiError, call } from './http'
import * as api from './operations'
import type { AppInfo, Cluster, Definition, List, Revision } from './types'

export const useApp = () => useQuery({ queryKey: ['app'], queryFn: ({ signal }) => call<AppInfo>('app', { signal }), staleTime: Infinity })

/** Whether there is one cluster for good: a node serves its own, and the list is not the page's to change. */
export const useFixed = () => useApp().data?.fixed === true

export const useClusters = () =>
  useQuery({ queryKey: ['clusters'], queryFn: async ({ signal }) => (await call<List<Cluster>>('clusters', { signal })).items })

/** Reads from a cluster; every minute a second time, should an event have been lost. */
function useRead<T>(cluster: string, key: unknown[], read: (signal: AbortSignal) => Promise<T>, every = 60_000): UseQueryResult<T> {
  return useQuery({ queryKey: ['c', cluster, ...key], queryFn: ({ signal }) => read(signal), refetchInterval: every })
}

function useList<T>(cluster: string, key: unknown[], list: (signal: AbortSignal) => Promise<List<T>>, every?: number): UseQueryResult<T[]> {
  return useRead(cluster, key, async (signal) => (await list(signal)).items ?? [], every)
}

export const useMe = (cluster: string) => useRead(cluster, ['me'], (signal) => api.me(cluster, {}, { signal }))
export const useKinds = (cluster: string) => useList(cluster, ['kinds'], (signal) => api.listKinds(cluster, {}, { signal }))
export const useNodes = (cluster: string) => useList(cluster, ['nodes'], (signal) => api.listNodes(cluster, {}, { signal }), 5_000)
export const useServices = (cluster: string) => useList(cluster, ['services'], (signal) => api.listServices(cluster, {}, { signal }))
export const useVersions = (cluster: string, service: string) => useList(cluster, ['versions', service], (signal) => api.listVersions(cluster, { name: service }, { signal }))
export const useAccounts = (cluster: string) => useList(cluster, ['accounts'], (signal) => api.listAccounts(cluster, {}, { signal }))
/** How the outgoing connections are for all nodes together. */
export const useConnections = (cluster: string, wanted = true) =>
  useQuery({
    queryKey: ['c', cluster, 'connections'], enabled: wanted, refetchInterval: 10_000,
    queryFn: async ({ signal }) => (await api.listConnections(cluster, { all: true }, { signal })).items ?? [],
  })
/** What each node could not put into force. */
export const useProblems = (cluster: string, wanted = true) =>
  useQuery({
    queryKey: ['c', cluster, 'problems'], enabled: wanted, refetchInterval: 15_000,
    queryFn: async ({ signal }) => (await api.listProblems(cluster, {}, { signal })).items ?? [],
  })
export const useReferences = (cluster: string, kind: string, name: string) =>
  useList(cluster, ['references', kind, name], (signal) => api.listReferences(cluster, { kind, name }, { signal }))
/** The figures of all nodes; coverage names those that did not answer. */
export const useStats = (cluster: string) => useRead(cluster, ['stats'], (signal) => api.stats(cluster, { all: true }, { signal }), 2_000)

/** What all services, channels or connections did in the last minute. */
export const useLastMinute = (cluster: string, scope: string | undefined) =>
  useQuery({
    queryKey: ['c', cluster, 'minute', scope], enabled: scope !== undefined, refetchInterval: 5_000, retry: false,
    queryFn: async ({ signal }) => (await api.figures(cluster, { scope, from: new Date(Date.now() - 60_000).toISOString() }, { signal })).items,
  })

/** Everything that a long list has, page by page. */
export async function allPages<T>(list: (page: { limit: number; after: string }) => Promise<List<T>>): Promise<T[]> {
  const all: T[] = []
  let after = ''
  do {
    const page = await list({ limit: 1000, after })
    all.push(...(page.items ?? []))
    after = page.next ?? ''
  } while (after !== '')
  return all
}

/** Every definition of a kind. */
export const allDefinitions = (cluster: string, kind: string, signal: AbortSignal) => allPages((page) => api.listDefinitions(cluster, { kind, ...page }, { signal }))

export const useDefinitions = (cluster: string, kind: string) => useRead(cluster, ['definitions', kind], (signal) => allDefinitions(cluster, kind, signal))

/** Who wrote a version of a definition, when and why; null when the history does not tell. */
export const useWriter = (cluster: string, of: { kind: string; name: string; revision: number }, wanted: boolean) =>
  useQuery({
    queryKey: ['writer', cluster, of.kind, of.name, of.revision],
    enabled: wanted,
    staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const list = await api.definitionHistory(cluster, { kind: of.kind, name: of.name, limit: 20 }, { signal })
      return list.items?.find((one) => one.revision === of.revision) ?? null
    },
  })

/** One definition; null when there is none. */
export const useDefinition = (cluster: string, kind: string, name: string, wanted = true) =>
  useQuery({
    queryKey: ['c', cluster, 'definition', kind, name],
    enabled: wanted,
    refetchInterval: 60_000,
    queryFn: async ({ signal }) => {
      try {
        return await api.showDefinition(cluster, { kind, name }, { signal })
      } catch (error) {
        if (error instanceof ApiError && error.problem.status === 404) return null
        throw error
      }
    },
  })

export interface Pages<T> {
  items: T[]
  next: string
}

/** The newest revisions of all, or of one definition. */
export const useHistory = (cluster: string, of: { kind: string; name: string } | undefined, limit: number) =>
  useRead<Pages<Revision>>(cluster, ['history', of?.kind, of?.name, limit], async (signal) => {
    const list = of ? api.definitionHistory(cluster, { kind: of.kind, name: of.name, limit }, { signal }) : api.history(cluster, { diff: true, limit }, { signal })
    return pages(await list)
  })

/** A page of a long list. */
export const pages = <T,>(list: List<T>): Pages<T> => ({ items: list.items ?? [], next: list.next ?? '' })

/** A definition as it was at a revision; undefined when it was not there. */
export async function definitionAt(cluster: string, kind: string, name: string, revision: number): Promise<Definition | undefined> {
  const state = await api.state(cluster, { revision })
  return state.definitions.find((one) => one.kind === kind && one.name === name)
}
