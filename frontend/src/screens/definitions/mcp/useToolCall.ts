// Calls a tool, and remembers which request_id may have taken effect.
import { useMutation, type UseMutationResult } from '@tanstack/react-query'
import { useState } from 'react'
import { problemOf } from '../../../api/http'
import { writeJSON } from '../../../api/json'
import * as api from '../../../api/operations'
import { confirmed } from '../../../api/role'
import type { ChannelTool, Cluster, SentMessage } from '../../../api/types'
import { newKey } from '../../../shared/connections/apiKey'
import { encoded } from '../../../shared/send/message'
import { same } from '../../../shared/values/diff'

/** What the user has entered. Each caller has its own request IDs, so the credential is a part of it. */
export interface Entered {
  values: object
  headers: Record<string, string>
}

interface Attempt extends Entered {
  requestId: string
  isRepeat: boolean
}

interface ToolCall {
  send: UseMutationResult<SentMessage, Error, Attempt>
  requestId: string
  /** unused: no call can have had an effect; repeatable: the same call may have; edited: another one may have. */
  state: 'unused' | 'repeatable' | 'edited'
  /** Uses the current request_id. */
  call: () => void
  callWithNewId: () => void
}

const newRequestId = () => `app-${newKey().slice(0, 16)}`

export const argumentsOf = (tool: ChannelTool, values: object, requestId: string): string => writeJSON(tool.read_only ? values : { ...values, request_id: requestId })

/** A request that was rejected with a 4xx status has called nothing. */
const isRejection = (status = 0) => status >= 400 && status < 500

export function useToolCall(cluster: Cluster, channel: string, tool: ChannelTool, entered: Entered): ToolCall {
  const [requestId, setRequestId] = useState(newRequestId)
  const [used, setUsed] = useState<Attempt>()
  const send = useMutation({
    gcTime: 0,
    mutationFn: ({ values, headers, requestId: id }: Attempt) =>
      api.sendMessage(cluster.id, { name: channel, body: { tool: tool.name, content: encoded(argumentsOf(tool, values, id)), headers } }, { headers: confirmed(cluster) }),
    onSettled: (sent, error, attempt) => {
      if (!tool.read_only && !isRejection(error ? problemOf(error).status : sent?.status)) setUsed(attempt)
    },
  })
  const isUsed = used?.requestId === requestId
  const isSame = isUsed && same(used.values, entered.values) && same(used.headers, entered.headers)
  const callWithNewId = () => {
    const id = newRequestId()
    setRequestId(id)
    send.mutate({ ...entered, requestId: id, isRepeat: false })
  }
  const state = isSame ? 'repeatable' : isUsed ? 'edited' : 'unused'
  return { send, requestId, state, call: () => send.mutate({ ...entered, requestId, isRepeat: isSame }), callWithNewId }
}
