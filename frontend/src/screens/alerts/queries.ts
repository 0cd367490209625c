import { useInfiniteQuery, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import * as api from '../../api/operations'

const refreshMs = 3_000

export const useAlerts = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'alerts'], refetchInterval: refreshMs, queryFn: ({ signal }) => api.listAlerts(cluster, {}, { signal }) })

export const useRules = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'alert-rules'], queryFn: async ({ signal }) => (await api.listAlertRules(cluster, {}, { signal })).items ?? [] })

/** The timeline in pages, newest first; optionally of one incident. */
export const useEvents = (cluster: string, incident: string | undefined, limit: number) =>
  useInfiniteQuery({
    queryKey: ['c', cluster, 'alerts', 'events', incident, limit], refetchInterval: refreshMs, initialPageParam: '',
    queryFn: ({ pageParam, signal }) => api.listAlertEvents(cluster, { incident, limit, after: pageParam }, { signal }),
    getNextPageParam: (page) => page.next || undefined,
  })

/** A request that changes alerts or mutes. It stays pending until the lists show the result. */
export function useAlertChange(cluster: string) {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (send: () => Promise<unknown>) => send(),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster, 'alerts'] }),
  })
}
