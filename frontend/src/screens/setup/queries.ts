import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { call } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, CreateJoinToken, ForwardSetup, HostSetUp, List, SetupHost, SetUpHost, WaitingHost } from '../../api/types'
import { rememberRestored } from '../../shared/nodes/restored'
import { joins, type Plan, requestOf } from './plan'

/** The desktop window on Windows truncates larger request bodies. */
const chunkSize = 1 << 20

export const describeHost = (link: string) => call<SetupHost>('setup/host', { method: 'POST', body: { link } })

/** Asks a node of the cluster to describe the host. */
export const inspectHost = (via: Cluster, link: string) => api.inspectHost(via.id, { body: { link } })

async function forwardSetup(via: Cluster, body: ForwardSetup): Promise<HostSetUp> {
  return { cluster: via.id, result: await api.forwardSetup(via.id, { body }, { headers: confirmed(via) }) }
}

export const useWaitingHosts = () => useQuery({
  queryKey: ['setup', 'discover'], retry: false, gcTime: 0, refetchOnWindowFocus: false,
  queryFn: async ({ signal }) => (await call<List<WaitingHost>>('setup/discover', { method: 'POST', signal })).items,
})

/** Polls the host while a setup runs. It fails once the host's node has replaced setup mode. */
export const useHostProgress = (link: string, enabled: boolean) => useQuery({
  queryKey: ['setup', 'progress'], enabled, retry: false, gcTime: 0, refetchInterval: 1_000, queryFn: () => describeHost(link),
})

async function createToken(cluster: Cluster): Promise<string> {
  const body: CreateJoinToken = { ttl_seconds: 900, uses: 1, note: 'setup wizard' }
  return (await api.createJoinToken(cluster.id, { body }, { headers: confirmed(cluster) })).token
}

/** Runs a setup, through the cluster `via` if there is one. `uploaded` is the number of bytes sent while the backup is being uploaded. */
export function useSetUp(link: string, host: SetupHost, clusters: readonly Cluster[], via: Cluster | undefined) {
  const queries = useQueryClient()
  const [uploaded, setUploaded] = useState<number>()
  const stored = useRef<File>(undefined)
  const upload = async (file: File) => {
    // A corrected passphrase or setting does not upload the file again.
    if (stored.current === file && (await describeHost(link)).backup_bytes === file.size) return
    let offset = 0
    do {
      setUploaded(offset)
      await call(`setup/backup?offset=${offset}`, { method: 'PUT', raw: await file.slice(offset, offset + chunkSize).arrayBuffer(), headers: { 'X-Setup-Link': link } })
      offset += chunkSize
    } while (offset < file.size)
    stored.current = file
  }
  const setUp = useMutation({
    gcTime: 0, // the plan contains secrets
    mutationFn: async (plan: Plan) => {
      if (plan.action === 'restore' && plan.file) await upload(plan.file).finally(() => setUploaded(undefined))
      const cluster = joins(plan) ? clusters.find((one) => one.id === plan.cluster) : undefined
      const token = cluster ? await createToken(cluster) : plan.token.trim()
      if (via) return forwardSetup(via, { link, setup: requestOf(plan, host, token) })
      return call<HostSetUp>('setup', { method: 'POST', body: { link, setup: requestOf(plan, host, token), cluster: cluster?.id } satisfies SetUpHost })
    },
    onSuccess: ({ cluster, existed, result: { node, urls } }, plan) => {
      if (plan.action === 'restore' && existed && cluster) rememberRestored({ cluster, node, urls })
      return queries.invalidateQueries({ queryKey: ['clusters'] })
    },
  })
  return { setUp, uploaded }
}
