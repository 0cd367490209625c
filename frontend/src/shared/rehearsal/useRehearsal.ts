// Rehearses a proposal while a screen shows it. Results contain message content, so they stay out of the query cache.
import { useEffect, useMemo, useState } from 'react'
import { sees } from '../../api/role'
import type { Cluster, Rehearsal, RehearsalRequest } from '../../api/types'
import { Forbidden, rehearse } from './run'

export interface Rehearsing {
  /** `waiting` has no proposal yet, and `outdated` a result for an earlier revision of the cluster. */
  phase: 'waiting' | 'running' | 'finished' | 'outdated' | 'canceled' | 'failed' | 'forbidden'
  /** The progress, or the result. It always belongs to the current proposal. */
  result: Rehearsal | undefined
  error: unknown
  withoutReads: boolean
  setWithoutReads: (without: boolean) => void
  restart: () => void
  cancel: () => void
}

interface Outcome {
  attempt: object
  result?: Rehearsal
  error?: unknown
}

/**
 * Starts whenever `proposal` is another object, so the caller must memoize it. Because the user has not asked for that,
 * nothing is sent to partners until the user allows reads.
 */
export function useRehearsal(cluster: Cluster, proposal: RehearsalRequest | undefined): Rehearsing {
  const { id } = cluster
  const allowed = sees(cluster, 'developer')
  const [withoutReads, setWithoutReads] = useState(true)
  const [restarts, setRestarts] = useState(0)
  const attempt = useMemo(() => (allowed && proposal ? { id, restarts, request: { ...proposal, without_reads: withoutReads } } : undefined), [allowed, id, proposal, withoutReads, restarts])
  const [canceled, setCanceled] = useState<object>()
  const [outcome, setOutcome] = useState<Outcome>()
  const active = attempt === canceled ? undefined : attempt
  useEffect(() => {
    if (!active) return undefined
    const controller = new AbortController()
    const report = (next: Omit<Outcome, 'attempt'>) => { if (!controller.signal.aborted) setOutcome({ attempt: active, ...next }) }
    rehearse(active.id, active.request, controller.signal, (result) => report({ result })).then((result) => report({ result }), (error: unknown) => report({ error }))
    return () => controller.abort()
  }, [active])
  const { result, error } = outcome && outcome.attempt === active ? outcome : { result: undefined, error: undefined }
  const phase = (): Rehearsing['phase'] => {
    if (!allowed) return 'forbidden'
    if (!attempt) return 'waiting'
    if (!active) return 'canceled'
    if (error !== undefined) return error instanceof Forbidden ? 'forbidden' : 'failed'
    if (!result || result.state === 'running') return 'running'
    return (cluster.status?.status.revision ?? 0) > result.revision ? 'outdated' : 'finished'
  }
  return { phase: phase(), result, error, withoutReads, setWithoutReads, restart: () => setRestarts((n) => n + 1), cancel: () => setCanceled(attempt) }
}
