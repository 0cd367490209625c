// Certificates and keys, as the nodes tell of them.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'

export const useCertificates = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'certificates'], refetchInterval: 60_000, queryFn: ({ signal }) => api.listCertificates(cluster, {}, { signal }) })

export const useGossipKeys = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'gossip-keys'], queryFn: async ({ signal }) => (await api.listGossipKeys(cluster, {}, { signal })).items ?? [] })

export const useSecrets = (cluster: string) => useQuery({ queryKey: ['c', cluster, 'secrets'], queryFn: ({ signal }) => api.listSecrets(cluster, {}, { signal }) })
