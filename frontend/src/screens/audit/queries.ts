// The audit log, page by page.
import { useInfiniteQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { pages } from '../../api/queries'
import type { Pages } from '../../api/queries'
import type { AuditEntry } from '../../api/types'

/** Entries of the audit log, newest first. Each look is an entry itself, so nothing is read unless it is asked for. */
export const useAuditLog = (cluster: string, filter: Record<string, string>) =>
  useInfiniteQuery({
    queryKey: ['audit', cluster, filter],
    initialPageParam: '',
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
    staleTime: Infinity,
    gcTime: 0,
    queryFn: async ({ pageParam, signal }): Promise<Pages<AuditEntry>> => {
      return pages(await api.listAudit(cluster, { ...filter, limit: 500, before: Number(pageParam) || undefined }, { signal }))
    },
    getNextPageParam: (page) => page.next || undefined,
  })
