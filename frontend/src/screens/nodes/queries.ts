// What is read of the nodes: the picture, each node's own word, rolling restarts, joins.
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { RollingRestart, Topology } from '../../api/types'
import { runningOn } from '../../shared/nodes/runningWork'

export const over = (restart: RollingRestart) => restart.state !== 'running' && restart.state !== 'aborting'

/** Whether something of the nodes moves, so that it is worth looking often. */
const moves = (topology: Topology | undefined) => topology?.nodes.some((node) => node.rotation !== 'online' && runningOn(node) > 0) ?? false

export const useTopology = (cluster: string, often = false) =>
  useQuery({
    queryKey: ['c', cluster, 'topology'],
    queryFn: ({ signal }) => api.topology(cluster, {}, { signal }),
    refetchInterval: ({ state }) => (often || moves(state.data) ? 1_000 : 4_000),
  })

/** The last rolling restart. While it goes on no failure to read it ends the looking: the node that answers may be the one that restarts. */
export const useRestart = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'restart'],
    queryFn: ({ signal }) => api.getRestart(cluster, {}, { signal }),
    refetchInterval: ({ state }) => (state.data && !over(state.data) ? 700 : 10_000),
  })

export const useRestartPlan = (cluster: string, nodes: readonly string[], wanted: boolean) =>
  useQuery({
    queryKey: ['c', cluster, 'restart', 'plan', nodes],
    enabled: wanted,
    refetchInterval: 5_000,
    placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.planRestart(cluster, { node: nodes }, { signal }),
  })

export const useNodeDetail = (cluster: string, node: string) =>
  useQuery({
    queryKey: ['c', cluster, 'node', node],
    queryFn: ({ signal }) => api.getNode(cluster, { name: node }, { signal }),
    refetchInterval: 3_000,
  })

export const useJoinTokens = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'join-tokens'],
    queryFn: async ({ signal }) => (await api.listJoinTokens(cluster, {}, { signal })).items ?? [],
    refetchInterval: 5_000,
  })

export const useJoinRequests = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'join-requests'],
    queryFn: async ({ signal }) => (await api.listJoinRequests(cluster, {}, { signal })).items ?? [],
    refetchInterval: 2_000,
  })
