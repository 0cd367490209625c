// Rehearses a promotion just before it changes a cluster. Only the verdict and counts are stored.
import type { MergeRequest, Rehearsal } from '../../api/types'
import { Forbidden, rehearse } from '../../shared/rehearsal/run'
import { hasDifferences, isPartial, summaryOnly } from '../../shared/rehearsal/verdict'
import { same } from '../../shared/values/diff'
import { isUnavailable, messageOf, type Progress } from './progress'

/** The cluster was not changed, and waits for the user's decision. Its state is already stored. */
export class Stopped extends Error {}

/** What the user has decided about a cluster's rehearsal in the review. */
export interface Decision {
  withoutReads: boolean
  /** The different or partial result that the user has confirmed. */
  confirmed?: Rehearsal | undefined
}

/** Resolves if the cluster, which is at `revision`, may be changed. */
export type Gate = (progress: Progress, request: MergeRequest, revision: number, signal: AbortSignal) => Promise<void>

const keysOf = ({ differences = [] }: Rehearsal): string[] => differences.map(({ source, target = '', field = '', kind }) => JSON.stringify([source, target, field, kind]))

/** Counts and examples change with the traffic, so only another field or kind of difference is new. Unlisted ones cannot be compared. */
function isConfirmed(result: Rehearsal, confirmed: Rehearsal[]): boolean {
  const known = new Set(confirmed.flatMap(keysOf))
  const keys = keysOf(result)
  return keys.length > 0 && keys.every((key) => known.has(key)) && confirmed.some((one) => (one.omitted ?? 0) >= (result.omitted ?? 0))
}

export function rehearsalGate(cluster: string, { withoutReads, confirmed }: Decision = { withoutReads: true }): Gate {
  const accepted = confirmed ? [confirmed] : []
  let stoppedAt: Rehearsal | undefined
  return async (progress, merge, revision, signal) => {
    const { rehearsal, rehearsal_accepted: wasAccepted } = progress.target(cluster)
    if (wasAccepted && (rehearsal?.revision ?? revision) === revision) return
    if (wasAccepted && stoppedAt) accepted.push(stoppedAt)
    await progress.set(cluster, { state: 'rehearsing', detail: undefined, rehearsal: undefined, rehearsal_accepted: undefined, rehearsal_skipped: undefined })
    const report = async (now: Rehearsal) => {
      if (!same(progress.target(cluster).rehearsal, summaryOnly(now))) await progress.set(cluster, { rehearsal: summaryOnly(now) })
    }
    let result: Rehearsal
    try {
      result = await rehearse(cluster, { merge, without_reads: withoutReads }, signal, report)
    } catch (error) {
      if (error instanceof Forbidden) return progress.set(cluster, { state: 'pending', rehearsal_skipped: 'forbidden' })
      const postponed = signal.aborted || isUnavailable(error)
      await progress.set(cluster, postponed ? { state: 'pending', rehearsal: undefined } : { state: 'stopped', rehearsal: undefined, detail: messageOf(error) })
      throw postponed ? error : new Stopped()
    }
    const differs = hasDifferences(result)
    const partial = isPartial(result)
    const acceptable = differs ? isConfirmed(result, accepted) : !partial || accepted.length > 0
    const passes = result.state === 'finished' && !result.incomplete && acceptable
    await progress.set(cluster, { state: passes ? 'pending' : 'stopped', rehearsal: summaryOnly(result), rehearsal_accepted: (passes && (differs || partial)) || undefined })
    if (passes) return
    stoppedAt = result
    throw new Stopped()
  }
}
