// What has become of a message that the dialog sent.
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { IntegrationRun, IntegrationSummary, Message, SentMessage } from '../../api/types'
import { useActivity } from '../integrations/queries'

/**
 * Only after `completed` and `refused` may the dialog offer a second copy. In every other state the
 * cluster may still hold the message, or has processed part of it.
 */
export type State = 'pending' | 'retrying' | 'failed' | 'rejected' | 'resolved' | 'completed' | 'refused'

export interface Progress {
  state: State
  run?: IntegrationRun | undefined
  message?: Message | undefined
}

export function stateOf({ status = 0 }: SentMessage, run: IntegrationRun | undefined, message: Message | undefined, hasRuns: boolean): State {
  if (run?.state === 'done') return run.counts.rejected > 0 ? 'rejected' : 'completed'
  if (message?.state === 'retrying' || message?.state === 'failed' || message?.state === 'resolved') return message.state
  // A service can fail after it has written something. Only its message shows whether it was stored.
  const refused = message ? message.state === 'refused' : status >= 400 && status < 500
  if (refused) return run?.counts.written ? 'failed' : 'refused'
  if (hasRuns) return 'pending'
  return message?.state === 'done' || (status >= 200 && status < 400 && status !== 202) ? 'completed' : 'pending'
}

/** The entry of the message itself, not of its records or batches. The list is newest first. */
export const messageOf = ({ file }: SentMessage, items: readonly Message[]): Message | undefined =>
  items.findLast(({ records, batch, source }) => !records && !batch && (!file || source?.split('/')[0] === file))

export function useProgress(cluster: string, channel: string, integration: IntegrationSummary | undefined, sent: SentMessage | undefined): Progress | undefined {
  const hasRuns = integration !== undefined && !integration.outdated
  const runs = useActivity(cluster, integration?.name ?? '', hasRuns && sent !== undefined).data?.runs
  const messages = useQuery({
    queryKey: ['c', cluster, 'sent', channel, sent?.at], enabled: sent !== undefined, gcTime: 0, refetchInterval: 3000,
    queryFn: ({ signal }) => api.listMessages(cluster, { channel, limit: 200, ...(sent?.cid ? { cid: sent.cid } : { from: sent?.at }) }, { signal }),
  }).data?.items
  const [known, setKnown] = useState<{ at: string; run: string }>() // a resend gives the run another correlation ID
  if (!sent) return undefined
  const id = known?.at === sent.at ? known.run : undefined
  const run = runs?.findLast((one) => one.id === id || (sent.file ? one.file === sent.file && Date.parse(one.started) >= Date.parse(sent.at) : one.cid === sent.cid))
  if (run && id === undefined) setKnown({ at: sent.at, run: run.id })
  const message = messageOf(sent, messages ?? [])
  return { state: stateOf(sent, run, message, hasRuns), run, message }
}
