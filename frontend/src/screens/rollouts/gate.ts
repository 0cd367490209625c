// Has a cluster count the calls, runs and records that its promotion affects. The cluster computes the result.
import { call } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { isOpen } from '../../api/rollouts'
import type { CallVerification, Cluster, List, VerifiedCalls, VerifyRequest } from '../../api/types'
import { same } from '../../shared/values/diff'
import { t } from '../../text'
import { isUnavailable, messageOf, type Progress, wait } from './progress'

const pollMs = 3_000

/** How long a cluster may stay silent after the observation time. */
const graceMs = 15_000

/** For these reasons, the cluster's message would only repeat the page's text and counts. */
const explained = new Set(['calls_failed', 'no_calls', 'nothing_to_count', 'silent', 'earlier_unverified'])

const maxCalls = 20
/** What holds the rollout comes first, and what was merely idle last. */
const rank = ({ result, reason = 'no_calls' }: VerifiedCalls) => (result === 'failed' ? 0 : result === 'passed' ? 2 : reason === 'no_calls' ? 3 : 1)
const mostRelevant = (items: VerifiedCalls[]) => items.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxCalls)

/** The revisions other than the rollout's own whose calls fail. */
export const earlierFailures = (calls: VerifiedCalls[], own: number | undefined): number[] =>
  [...new Set(calls.flatMap(({ result, revision }) => (result === 'failed' && revision && revision !== own ? [revision] : [])))]

/** Stores the cluster's final state. If it rejects, the checkpoint remains, so the next attempt also counts the calls in between. */
export async function verify(progress: Progress, cluster: string, signal: AbortSignal): Promise<void> {
  const { revision, wave, result: earlier, untested: retained = [] } = progress.target(cluster)
  const counted = await count(progress, cluster, signal)
  const { result, reason, detail, items, revision: verified } = counted.result === 'passed' && retained.length > 0
    ? { ...counted, result: 'not_verified', reason: 'retained', detail: retained.join(', ') }
    : counted
  const inherited = progress.target(cluster).inherited === true || earlierFailures(items, revision).length > 0
  const finish = (state: string) => progress.set(cluster, {
    state, result: result === 'not_verified' ? earlier ?? result : result, reason, detail: reason && explained.has(reason) ? undefined : detail,
    verified, inherited, calls: mostRelevant(items), checkpoint: undefined,
  })
  // Reverting the earlier promotion repairs this cluster, but not the export that the others receive.
  if (result === 'passed') return finish(inherited ? 'unverified' : 'done')
  if (result === 'failed' && reason !== 'earlier_failure') return finish('failed')
  // Only successful calls or the administrator clear an earlier failure.
  if (inherited || [result, earlier].includes('failed')) return finish('unverified')
  if (progress.rollout.allow_unverified) {
    await finish('unverified')
    return accept(progress, cluster)
  }
  // An unchanged, idle cluster waits only if later waves would receive something that no cluster has tested.
  const { targets } = progress.rollout
  const untested = targets.some((one) => one.wave > wave && isOpen(one)) && !targets.some((one) => one.result === 'passed')
  return finish(revision === undefined && !untested && (reason === 'no_calls' || reason === 'nothing_to_count') ? 'done' : 'unverified')
}

/** Continues despite the result. A cluster that cannot record this counts the change again in its next verification. */
export async function accept(progress: Progress, cluster: string): Promise<void> {
  const { verified: revision } = progress.target(cluster)
  try {
    const to = (await call<List<Cluster>>('clusters')).items.find((one) => one.id === cluster)
    if (to && revision) await api.acceptRevision(cluster, { body: { revision } }, { headers: confirmed(to) })
  } catch (error) {
    await progress.set(cluster, { reason: undefined, detail: t('rollout.accept.failed', { why: messageOf(error) }) })
  }
  await progress.set(cluster, { state: 'done' })
}

/** After an empty plan there is no revision, so the cluster chooses its latest promotion. */
async function count(progress: Progress, cluster: string, signal: AbortSignal): Promise<CallVerification> {
  const started = Date.now()
  let end: number | undefined
  for (;;) {
    const { revision = 0, verified = revision, checkpoint, calls } = progress.target(cluster)
    const final = end !== undefined && Date.now() >= end
    const body: VerifyRequest = checkpoint ? { revision: verified, checkpoint, final } : { revision }
    // A pause does not cancel the request, because the first response starts the count.
    const now = await api.verifyRevision(cluster, { body }).catch((error: unknown) => {
      if (!isUnavailable(error) || Date.now() >= (end ?? started) + graceMs) throw error
      return undefined
    })
    if (now) {
      if (final || now.reason === 'nothing_to_count') return now
      if (now.checkpoint !== checkpoint || !same(calls ?? [], mostRelevant(now.items))) await progress.set(cluster, { checkpoint: now.checkpoint, verified: now.revision, calls: mostRelevant(now.items) })
      end ??= Date.now() + progress.rollout.observe_seconds * 1000
    }
    await wait(now && end !== undefined ? Math.max(0, Math.min(pollMs, end - Date.now())) : pollMs, signal)
  }
}
