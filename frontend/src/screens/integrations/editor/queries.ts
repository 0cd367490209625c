import { useQuery } from '@tanstack/react-query'
import * as api from '../../../api/operations'
import { ownZone } from '../../../shared/jobs/zones'

export const galleryQuery = (cluster: string, name: string) => ({
  queryKey: ['gallery', cluster, name], staleTime: 60_000,
  queryFn: () => api.integrationGallery(cluster, { name, zone: ownZone() }),
})

export const useTables = (cluster: string, connection: string) =>
  useQuery({
    queryKey: ['tables', cluster, connection], retry: false, gcTime: 0,
    queryFn: ({ signal }) => api.listTables(cluster, { name: connection }, { signal }),
  })
