import { useQuery } from '@tanstack/react-query'
import { problemOf } from '../../api/http'
import { admin, allDefinitions } from '../../api/queries'
import { may } from '../../api/role'
import type { CheckedPackage, Cluster, List, Service } from '../../api/types'
import { templateFiles } from '../../shared/packages/templates'
import { t } from '../../text'
import type { Existing } from './validate'

/** A page with its own `scope` never starts from the cached result of another one. */
export const useExisting = (cluster: string, scope = '') =>
  useQuery({
    queryKey: ['c', cluster, 'guide', scope], gcTime: 0,
    queryFn: async ({ signal }): Promise<Existing> => {
      const [services, ...lists] = await Promise.all([
        admin<List<Service>>(cluster, 'services', { signal }),
        ...['outgoing', 'security', 'channel', 'job'].map((kind) => allDefinitions(cluster, kind, signal)),
      ])
      return { services: services.items ?? [], definitions: lists.flat() }
    },
  })

/** Why Python cannot be chosen, or undefined if it can. It has the cluster compile a small package. */
export function usePythonObstacle(cluster: Cluster): { reason: string; detail?: string | undefined } | undefined {
  const allowed = may(cluster, 'admin')
  const probe = useQuery({
    queryKey: ['python', cluster.id], enabled: allowed, staleTime: 60_000, retry: false,
    queryFn: async ({ signal }) => {
      const name = 'python-check'
      const body = { packages: [{ name, files: templateFiles({ name, language: 'python', target: 'respond', connection: '' }) }] }
      return (await admin<List<CheckedPackage>>(cluster.id, 'services/check', { method: 'POST', body, signal })).items?.[0] ?? null
    },
  })
  if (!allowed) return { reason: t('guide.python.role') }
  if (probe.isPending) return { reason: t('guide.python.checking') }
  if (probe.data?.ok) return undefined
  return { reason: t('guide.python.off'), detail: probe.isError ? problemOf(probe.error).detail : probe.data?.messages[0]?.text }
}
