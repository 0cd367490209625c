// Sends an action to any number of runs, a chunk at a time.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, WorkflowAction, WorkflowOutcome } from '../../api/types'
import { isDestructive, type Verb } from './actions'

const chunkSize = 50

const operations = {
  signal: api.signalWorkflowRuns,
  retry: api.retryWorkflowRuns,
  settle: api.settleWorkflowRuns,
  cancel: api.cancelWorkflowRuns,
  resume: api.resumeWorkflowRuns,
  migrate: api.migrateWorkflowRuns,
  rerun: api.rerunWorkflowRuns,
  close: api.closeWorkflowRuns,
  extend: api.extendWorkflowRuns,
}

/** A request, and the outcomes of its first runs. */
export interface Progress {
  request: WorkflowAction
  outcomes: WorkflowOutcome[]
}

/** Continues with the first run that has no outcome, and yields after each chunk. */
export async function* sendChunks(cluster: Cluster, verb: Verb, { request, outcomes }: Progress): AsyncGenerator<Progress> {
  const headers = isDestructive(verb) ? confirmed(cluster) : {}
  for (let i = outcomes.length; i < request.runs.length; i += chunkSize) {
    const body = { ...request, runs: request.runs.slice(i, i + chunkSize) }
    const { items } = await operations[verb](cluster.id, { body }, { headers })
    outcomes = outcomes.concat(items)
    yield { request, outcomes }
  }
}

/** Drops the outcomes of runs that were unavailable, so that `sendChunks` repeats only those. */
export function withoutUnavailable({ request, outcomes }: Progress): Progress {
  const isFinal = (_: unknown, i: number) => i < outcomes.length && outcomes[i]?.code !== 'unavailable'
  const runs = [...request.runs.filter(isFinal), ...request.runs.filter((run, i) => !isFinal(run, i))]
  return { request: { ...request, runs }, outcomes: outcomes.filter(isFinal) }
}

export interface Batch {
  progress: Progress | undefined
  running: boolean
  error: Error | null
  send: (from: Progress) => void
  /** Takes effect after the current chunk, as does leaving the dialog. */
  stop: () => void
}

/** `onDone` is called when sending ends without an error. */
export function useBatch(cluster: Cluster, verb: Verb, onDone: (last: Progress) => void): Batch {
  const queries = useQueryClient()
  const [progress, setProgress] = useState<Progress>()
  const stopped = useRef(false)
  useEffect(() => () => { stopped.current = true }, [])
  const { mutate, isPending, error } = useMutation({
    mutationFn: async (from: Progress) => {
      let last = from
      stopped.current = false
      setProgress(last)
      for await (last of sendChunks(cluster, verb, from)) {
        setProgress(last)
        if (stopped.current) break
      }
      return last
    },
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return { progress, running: isPending, error, send: (from) => mutate(from, { onSuccess: onDone }), stop: () => { stopped.current = true } }
}
