// Calls of services, and what leads to them.
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { useDefinitions } from '../../api/queries'
import { confirmed } from '../../api/role'
import type { Cluster, Definition, Started } from '../../api/types'
import { servicesOf } from '../../shared/activity/summary'

export const useCalls = (cluster: string, service: string) =>
  useQuery({ queryKey: ['c', cluster, 'calls', service], queryFn: ({ signal }) => api.listCalls(cluster, { name: service }, { signal }) })

/** The names of the channels that call each service. */
export function useChannelsByService(cluster: string): Map<string, string[]> {
  const channels = useDefinitions(cluster, 'channel')
  return useMemo(() => byService(channels.data ?? []), [channels.data])
}

function byService(channels: readonly Definition[]): Map<string, string[]> {
  const out = new Map<string, string[]>()
  for (const channel of channels) {
    for (const service of servicesOf(channel.spec)) out.set(service, [...(out.get(service) ?? []), channel.name])
  }
  return out
}

export const rollBackService = (cluster: Cluster, service: string, hash: string, reason: string) =>
  api.rollbackService(cluster.id, { name: service, body: { hash, ...(reason && { reason }) } }, { headers: confirmed(cluster) })

export interface Called {
  ok: boolean
  ms: number
  cid: string
  /** HTTP status that a channel would answer with, or the code of what went wrong. */
  note: string
  answer?: unknown
  /** An answer that is not JSON. */
  text?: string
  error?: unknown
}

/** Calls a service and waits. A failure is an outcome. */
export async function invoke(cluster: string, service: string, input: unknown): Promise<Called> {
  const began = performance.now()
  const ms = () => performance.now() - began
  try {
    const got = await api.invoke(cluster, { name: service, body: input ?? null }, { as: 'answer' })
    const isJSON = got.headers.get('Content-Type')?.includes('json') ?? false
    return { ok: true, ms: ms(), cid: got.headers.get('X-Correlation-ID') ?? '', note: got.headers.get('X-Service-Status') ?? '200', ...(isJSON ? { answer: got.json } : { text: got.text }) }
  } catch (error) {
    const problem = problemOf(error)
    return { ok: false, ms: ms(), cid: problem.cid ?? '', note: problem.code, error }
  }
}

export const start = (cluster: string, service: string, input: unknown) =>
  api.invoke(cluster, { name: service, async: true, body: input ?? null }, { as: 'json' }) as Promise<Started>

/** How a call is that was started without waiting. */
export const useInvocation = (cluster: string, cid: string | undefined) =>
  useQuery({
    queryKey: ['invocation', cluster, cid], enabled: cid !== undefined, retry: false,
    queryFn: ({ signal }) => api.showInvocation(cluster, { id: cid as string }, { signal }),
    refetchInterval: (query) => (query.state.data?.state === 'running' ? 1_000 : false),
  })
