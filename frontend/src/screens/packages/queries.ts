// Checking, testing and deploying a package.
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { CheckedPackage, Cluster, Deployed, DeployRequest, Node, TrialRequest } from '../../api/types'
import type { Files } from '../../shared/packages/files'
import { checkPackage } from '../../shared/packages/queries'
import { useSettled } from '../../shared/ui/useSettled'

/** Who put a service into its present form, and when. */
export const useLastChange = (cluster: string, service: string | undefined, wanted: boolean) =>
  useQuery({
    queryKey: ['c', cluster, 'last-change', service], enabled: wanted && service !== undefined,
    queryFn: async ({ signal }) => (await api.definitionHistory(cluster, { kind: 'service', name: service as string, limit: 1 }, { signal })).items?.[0] ?? null,
  })

export interface Check {
  /** The last answer, perhaps of an older text. */
  checked?: CheckedPackage | undefined
  /** The answer is of the files as they are. */
  fresh: boolean
  error?: unknown
}

/** Has the cluster check a package while it is written: a moment after the last key. */
export function useCheck(cluster: string, name: string, files: Files, wanted: boolean): Check {
  const asked = useSettled(files, 500)
  const query = useQuery({
    // Not below the cluster's key: a change elsewhere makes no other text of this one.
    queryKey: ['check', cluster, name, asked], enabled: wanted && name !== '' && Object.keys(asked).length > 0, placeholderData: keepPreviousData, retry: false,
    gcTime: 10_000, refetchOnWindowFocus: false, queryFn: async ({ signal }) => (await checkPackage(cluster, name, asked, signal)) ?? null,
  })
  return { checked: query.data ?? undefined, fresh: asked === files && query.isSuccess && !query.isPlaceholderData, error: query.isError ? query.error : undefined }
}

export const testPackage = (cluster: string, name: string, files: Files, filter?: string) =>
  api.testPackage(cluster, { body: { package: { name, files }, ...(filter && { filter }) } })

export const tryPackage = (cluster: string, request: TrialRequest) => api.tryPackage(cluster, { body: request })

export const deploy = (cluster: Cluster, request: DeployRequest) =>
  api.deploy(cluster.id, { body: request }, { headers: confirmed(cluster) })

interface NodeDeployed {
  name: string
  state: 'runs' | 'waits' | 'failed'
  why: string
}

/** What each node makes of a deployment, as far as its revision and the answer of the deployment tell. */
function deployedNodes(nodes: readonly Node[], done: Deployed): NodeDeployed[] {
  return nodes.map((node) => {
    const told = done.nodes.find((one) => one.name === node.name)
    if (told && !told.ok) return { name: node.name, state: 'failed', why: told.error ?? '' }
    if (node.state !== 'up') return { name: node.name, state: 'failed', why: node.why ?? node.state }
    return node.revision >= done.revision ? { name: node.name, state: 'runs', why: '' } : { name: node.name, state: 'waits', why: '' }
  })
}

/** Follows the nodes until each runs a deployment or cannot. */
export const useNodesDeployed = (cluster: string, done: Deployed | undefined) =>
  useQuery({
    queryKey: ['deployed', cluster, done?.revision], enabled: done !== undefined, gcTime: 0,
    queryFn: async ({ signal }) => deployedNodes((await api.listNodes(cluster, {}, { signal })).items ?? [], done as Deployed),
    refetchInterval: (query) => (query.state.data?.every((node) => node.state !== 'waits') ? false : 1_000),
  })
