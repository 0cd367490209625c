// Has a cluster count the calls that its promotion affects. The cluster computes the result.
import { call } from '../../api/http'
import { admin } from '../../api/queries'
import { isOpen } from '../../api/rollouts'
import type { CallVerification, List, Rollout, VerifiedCalls } from '../../api/types'
import { same } from '../../shared/values/diff'
import { t } from '../../text'
import { isUnavailable, type Progress, wait } from './progress'

const pollMs = 3_000

/** How long a cluster may stay silent after the observation time. */
const graceMs = 15_000

const maxCalls = 20
const order = ['failed', 'passed', 'not_verified']
const keyOf = ({ kind, name }: VerifiedCalls) => `${kind}/${name}`
const mostRelevant = (items: VerifiedCalls[]) => items.toSorted((a, b) => order.indexOf(a.result) - order.indexOf(b.result)).slice(0, maxCalls)

/** Stores the cluster's final state. If it rejects, the checkpoint remains, so the next attempt also counts the calls in between. */
export async function verify(progress: Progress, cluster: string, signal: AbortSignal): Promise<void> {
  const { revision, wave, result: earlier } = progress.target(cluster)
  // Only successful calls or the administrator clear an earlier failure.
  const unverified = progress.rollout.allow_unverified && earlier !== 'failed' ? 'done' : 'unverified'
  const failedBefore = await unresolvedFailures(progress.rollout, cluster)
  const held = (keys: string[]) => keys.length > 0 && { state: 'unverified', result: earlier ?? 'not_verified', detail: t('rollout.earlierFailure', { names: keys.join(', ') }) }
  if (revision === undefined) {
    // A cluster that already had the change, perhaps from a rollout that failed, has tested nothing for the later waves.
    const { targets } = progress.rollout
    const untested = targets.some((one) => one.wave > wave && isOpen(one)) && !targets.some((one) => one.result === 'passed')
    return progress.set(cluster, { state: untested ? unverified : 'done', detail: t('promotion.nothing'), ...held(failedBefore) })
  }
  const { result, detail, items } = await count(progress, cluster, revision, signal)
  const state = result === 'passed' ? 'done' : result === 'failed' ? 'failed' : unverified
  return progress.set(cluster, {
    state, result: result === 'not_verified' ? earlier ?? result : result, calls: mostRelevant(items), checkpoint: undefined,
    detail: state === 'failed' && items.some((one) => one.result === 'failed') ? undefined : detail,
    ...(state !== 'failed' && held(failedBefore.filter((key) => !items.some((one) => one.result === 'passed' && keyOf(one) === key)))),
  })
}

/**
 * What failed on a cluster in rollouts that were not reverted, accepted or followed by a successful one. The cluster
 * counts only the calls that its newest change affects, but later waves receive the failed change too.
 */
async function unresolvedFailures(current: Rollout, cluster: string): Promise<string[]> {
  const { items } = await call<List<Rollout>>('rollouts')
  const others = items.filter((one) => one.source && one.id !== current.id).toSorted((a, b) => Date.parse(a.created) - Date.parse(b.created))
  const targets = others.flatMap((one) => one.targets).filter((one) => one.cluster === cluster && one.state !== 'rolled_back')
  const failed = targets.slice(targets.findLastIndex((one) => one.state === 'done') + 1).filter((one) => one.result === 'failed')
  // A repeated verification without calls has replaced the failed counts.
  const keys = failed.flatMap(({ calls = [] }) => calls.filter((one) => one.result === (calls[0]?.result === 'failed' ? 'failed' : 'not_verified')).map(keyOf))
  return [...new Set(keys)]
}

async function count(progress: Progress, cluster: string, revision: number, signal: AbortSignal): Promise<CallVerification> {
  const started = Date.now()
  let end: number | undefined
  for (;;) {
    const { checkpoint, calls } = progress.target(cluster)
    const last = end !== undefined && Date.now() >= end
    // A pause does not cancel the request, because the first response starts the count.
    const now = await admin<CallVerification>(cluster, 'verify', { method: 'POST', body: { revision, checkpoint } }).catch((error: unknown) => {
      if (!isUnavailable(error) || Date.now() >= (end ?? started) + graceMs) throw error
      return undefined
    })
    if (now && last) return now
    if (now && (now.checkpoint !== checkpoint || !same(calls ?? [], mostRelevant(now.items)))) await progress.set(cluster, { checkpoint: now.checkpoint, calls: mostRelevant(now.items) })
    if (now) end ??= Date.now() + progress.rollout.observe_seconds * 1000
    await wait(now && end !== undefined ? Math.max(0, Math.min(pollMs, end - Date.now())) : pollMs, signal)
  }
}
