import { useInfiniteQuery, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import type { Call } from '../../api/http'
import { admin, queryOf } from '../../api/queries'
import type { AlertEvents, AlertRule, Alerts, List } from '../../api/types'

const refreshMs = 3_000

export const useAlerts = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'alerts'], refetchInterval: refreshMs, queryFn: ({ signal }) => admin<Alerts>(cluster, 'alerts', { signal }) })

export const useRules = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'alert-rules'], queryFn: async ({ signal }) => (await admin<List<AlertRule>>(cluster, 'alert-rules', { signal })).items ?? [] })

/** The timeline in pages, newest first; optionally of one incident. */
export const useEvents = (cluster: string, incident: string | undefined, limit: number) =>
  useInfiniteQuery({
    queryKey: ['c', cluster, 'alerts', 'events', incident, limit], refetchInterval: refreshMs, initialPageParam: '',
    queryFn: ({ pageParam, signal }) => admin<AlertEvents>(cluster, 'alert-events' + queryOf({ incident, limit, after: pageParam }), { signal }),
    getNextPageParam: (page) => page.next || undefined,
  })

/** A request that changes alerts or mutes. It stays pending until the lists show the result. */
export function useAlertChange(cluster: string) {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ path, ...call }: Call & { path: string }) => admin<unknown>(cluster, path, call),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster, 'alerts'] }),
  })
}
