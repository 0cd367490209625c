// The rollouts that this page is running. A run continues while the user opens other screens.
import type { QueryClient } from '@tanstack/react-query'
import { shellInfo } from '../../api/files'
import { call } from '../../api/http'
import { currentRuns, publishRuns } from '../../api/rolloutRuns'
import { isUnfinished, rolloutsKey, saveRollout } from '../../api/rollouts'
import type { Rollout } from '../../api/types'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { t } from '../../text'
import { accept } from './gate'
import { Progress } from './progress'
import { summaryOf } from './summary'
import { runWaves, type Steps } from './waves'

export { useRuns } from '../../api/rolloutRuns'

/** The reviewed steps of rollouts that wait for a decision. They hold the entered secrets, so they are never stored. */
const waiting = new Map<string, Steps>()

/** A Progress whose writes the screens show at once. */
export const progressOf = (rollout: Rollout, queries: QueryClient) =>
  new Progress(rollout, async (next) => {
    const stored = await saveRollout(next)
    await queries.cancelQueries({ queryKey: rolloutsKey })
    queries.setQueryData<Rollout[]>(rolloutsKey, (all) => all?.map((one) => (one.id === stored.id ? stored : one)))
    return stored
  })

/** Starts work on a rollout, unless some is running, and reports its result in a notice. */
export function startRun(rollout: Rollout, queries: QueryClient, work: (progress: Progress, signal: AbortSignal) => Promise<void>): void {
  if (currentRuns().has(rollout.id)) return
  waiting.delete(rollout.id)
  const pause = new AbortController()
  const progress = progressOf(rollout, queries)
  const report = () => {
    const summary = summaryOf(progress.rollout, false)
    notify(`${rollout.name}: ${t(`rollout.summary.${summary}`)}`, summary === 'failed' || summary === 'stopped')
  }
  publishRuns(new Map(currentRuns()).set(rollout.id, pause))
  void work(progress, pause.signal).then(report, notifyFailure).finally(() => {
    publishRuns(new Map([...currentRuns()].filter(([id]) => id !== rollout.id)))
    void queries.invalidateQueries({ queryKey: rolloutsKey })
    if (!pause.signal.aborted && isUnfinished(progress.rollout)) void announceWaiting(rollout.id)
  })
}

/** Has the desktop window send a notification. If that fails, To do still lists the rollout. */
async function announceWaiting(id: string): Promise<void> {
  if (await shellInfo()) await call(`shell/waiting-rollouts/${id}`, { method: 'POST' }).catch(() => undefined)
}

/** Stores the rollout as it is given, accepts the results of the listed clusters, and runs its waves. */
export function startWaves(rollout: Rollout, queries: QueryClient, steps: Steps, accepted: string[] = []): void {
  startRun(rollout, queries, async (progress, signal) => {
    await progress.update((now) => now)
    await Promise.all(accepted.map((cluster) => accept(progress, cluster)))
    await runWaves(progress, steps, signal)
    if (['unverified', 'stopped'].includes(summaryOf(progress.rollout, false))) waiting.set(rollout.id, steps)
  })
}

/** Continues after "not verified". After a restart of the app, it only verifies, and pending clusters need a new review. */
export function resumeWaves(rollout: Rollout, queries: QueryClient, accepted: string[] = []): void {
  const changed = rollout.targets.filter((one) => one.changed).map((one) => [one.cluster, () => Promise.resolve()] as const)
  startWaves(rollout, queries, new Map([...waiting.get(rollout.id) ?? [], ...changed]), accepted)
}

/** Whether this page still has the reviewed steps. */
export const canResume = (id: string): boolean => waiting.has(id)

/** Continues although the rehearsals of the stopped clusters have differences or no result. */
export function acceptRehearsals(rollout: Rollout, queries: QueryClient): void {
  resumeWaves({ ...rollout, targets: rollout.targets.map((one) => (one.state === 'stopped' ? { ...one, state: 'pending', rehearsal_accepted: true } : one)) }, queries)
}
