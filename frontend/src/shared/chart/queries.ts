// Statistics over time, and the revisions of the same period.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { FiguresRange } from '../../api/types'
import { instantsOf, type Range } from '../list/range'

export type Scope = 'service' | 'channel' | 'outgoing' | 'node'

export interface FiguresQuery {
  scope: Scope
  /** Without a name, the totals of the scope. */
  name?: string | undefined
  compare?: string | undefined
  range: Range
}

/**
 * The server picks the finest step that needs fewer points than this. An hour touches 61 minutes,
 * so a limit of 60 would yield five-minute steps. With 200, a week still has one-hour steps.
 */
export const maxPoints = 200

/** Whether a response ends at the present. The server moves a future end back to its current time. */
export const isLive = (range: Range, data: FiguresRange): boolean => !range.to || Date.parse(range.to) > Date.parse(data.to)

/** Components that pass the same query share one request. A live range is refreshed, a long one less often. */
export function useFigures(cluster: string, { scope, name, compare, range }: FiguresQuery) {
  const subject = ['c', cluster, 'figures', scope, name]
  return useQuery<FiguresRange>({
    queryKey: [...subject, compare, range],
    // The old charts stay while another range loads, but never those of another object.
    placeholderData: (previous, query) => (subject.every((part, i) => query?.queryKey[i] === part) ? previous : undefined),
    refetchInterval: ({ state: { data } }) => {
      if (!data) return 30_000
      return isLive(range, data) && (Date.parse(data.to) - Date.parse(data.from) < 4 * 3_600_000 ? 5_000 : 60_000)
    },
    queryFn: ({ signal }) => api.figures(cluster, { scope, name, compare, points: maxPoints, ...instantsOf(range) }, { signal }),
  })
}

/** The newest revisions in a range, including deployments. A change event refreshes them. */
export const useRevisions = (cluster: string, range: Range) =>
  useQuery({
    queryKey: ['c', cluster, 'revisions', range], refetchInterval: 60_000,
    queryFn: async ({ signal }) => (await api.history(cluster, { ...instantsOf(range), limit: 500 }, { signal })).items ?? [],
  })
