// Runs a rollout: the clusters of a wave concurrently, and the waves in order.
import { isOpen } from '../../api/rollouts'
import type { Rollout, RolloutTarget } from '../../api/types'
import { t } from '../../text'
import { verify } from './gate'
import { baselineOf, observe } from './health'
import { isUnavailable, messageOf, Postponed, type Progress, withOriginal } from './progress'
import { Stopped } from './rehearsalGate'

/**
 * Changes one cluster. It stores the state `applying` before it sends the change, and must recognize its
 * own change if it finds that state, because the response may have been lost.
 */
export type Step = (progress: Progress, signal: AbortSignal) => Promise<void>

/** For each open cluster, its step, or why it stays pending. */
export type Steps = ReadonlyMap<string, Step | string>

export const wavesOf = (rollout: Rollout): number[] => [...new Set(rollout.targets.map((one) => one.wave))].sort((a, b) => a - b)

/** Returns after a failure, a pause or the last wave. Rejects if the progress cannot be stored. */
export async function runWaves(progress: Progress, steps: Steps, signal: AbortSignal): Promise<void> {
  for (const wave of wavesOf(progress.rollout)) {
    const members = () => progress.rollout.targets.filter((one) => one.wave === wave)
    const runs = members().filter(isOpen).map((one) => runTarget(progress, one.cluster, steps.get(one.cluster), signal))
    await Promise.allSettled(runs)
    await Promise.all(runs)
    if (signal.aborted || members().some(blocks)) return
    // The user saw which clusters were unavailable. If the others became so too, nothing has tested the change.
    const planned = members().some((one) => typeof steps.get(one.cluster) === 'function')
    if (planned && !progress.rollout.targets.some((one) => one.state === 'done')) return
  }
}

/** A cluster that has failed or was stopped by its rehearsal, or that may have the change but did not pass the check. */
export const blocks = (target: RolloutTarget): boolean => isOpen(target) && (target.state !== 'pending' || target.changed === true || target.before !== undefined)

async function runTarget(progress: Progress, cluster: string, step: Step | string | undefined, signal: AbortSignal): Promise<void> {
  if (step === undefined) return
  if (typeof step === 'string') {
    if (progress.target(cluster).state !== 'failed') await progress.set(cluster, { detail: step })
    return
  }
  try {
    if (!progress.target(cluster).changed) {
      // An interrupted attempt retains its baseline, which would otherwise include what the change broke.
      if (!progress.rollout.source && progress.target(cluster).state !== 'applying') await progress.set(cluster, { baseline: await baselineOf(cluster) })
      await step(progress, signal)
    }
    await progress.set(cluster, { state: 'observing', changed: true, reason: undefined, detail: undefined })
    if (progress.rollout.source) {
      await verify(progress, cluster, signal)
      return
    }
    await observe(progress.target(cluster), progress.rollout.observe_seconds, signal)
    await progress.set(cluster, { state: 'done' })
  } catch (error) {
    if (signal.aborted || error instanceof Stopped) return
    const { state } = progress.target(cluster)
    if (!(error instanceof Postponed || isUnavailable(error))) await progress.set(cluster, { state: 'failed', detail: messageOf(error) })
    else if (state === 'applying') await progress.set(cluster, { detail: withOriginal(t('rollout.uncertain', { why: messageOf(error) }), error) })
    else await progress.set(cluster, { detail: withOriginal(messageOf(error), error) })
  }
}
