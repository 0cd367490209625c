import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { allDefinitions } from '../../api/queries'
import type { Existing } from './validate'

export const useExisting = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'guide'], gcTime: 0,
    queryFn: async ({ signal }): Promise<Existing> => {
      const [services, ...lists] = await Promise.all([
        api.listServices(cluster, {}, { signal }),
        ...['outgoing', 'security', 'channel', 'job'].map((kind) => allDefinitions(cluster, kind, signal)),
      ])
      return { services: services.items ?? [], definitions: lists.flat() }
    },
  })
