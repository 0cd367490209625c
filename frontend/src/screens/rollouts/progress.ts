// The stored progress of a rollout, and what the steps of a run share.
import { problemOf } from '../../api/http'
import type { Rollout, RolloutTarget } from '../../api/types'
import { causeText } from '../../shared/ui/Cause'
import { faultSentence } from '../../shared/ui/faults'
import { pointerLabel } from '../../shared/ui/readable'
import { t } from '../../text'

/** Fields to replace; undefined removes one. */
type Patch<T> = { [K in keyof T]?: T[K] | undefined }

/** Writes changes one after another, each based on the previous one. After a failed write, all later ones fail. */
export class Progress {
  private last: Promise<void> = Promise.resolve()

  constructor(public rollout: Rollout, private readonly store: (next: Rollout) => Promise<Rollout>) {}

  update(change: (now: Rollout) => Rollout): Promise<void> {
    const write = async () => { this.rollout = await this.store(change(this.rollout)) }
    this.last = this.last.then(write)
    return this.last
  }

  target(cluster: string): RolloutTarget {
    const found = this.rollout.targets.find((one) => one.cluster === cluster)
    if (!found) throw new Error(`the rollout has no cluster ${cluster}`)
    return found
  }

  set(cluster: string, patch: Patch<RolloutTarget>): Promise<void> {
    return this.update((now) => ({ ...now, targets: now.targets.map((one) => (one.cluster === cluster ? { ...one, ...patch } : one)) }))
  }
}

/** The cluster was not changed and stays pending. This does not stop the rollout. */
export class Postponed extends Error {}

/** Whether a cluster could not be asked, as opposed to rejecting the request. */
export function isUnavailable(error: unknown): boolean {
  return ['unreachable', 'timeout', 'unavailable', 'signed_out', 'unauthorized', 'vault_locked', 'unsupported_release'].includes(problemOf(error).code)
}

const isUnreachable = (error: unknown): boolean => ['unreachable', 'timeout'].includes(problemOf(error).code)

/** The error with the causes that the server lists. A network error is translated. */
export function messageOf(error: unknown): string {
  const { code, detail, diagnosis, title, errors = [], messages = [] } = problemOf(error)
  if (isUnreachable(error)) return [t('rollout.unreachable'), causeText(diagnosis)].filter(Boolean).join(' ')
  if (code === 'unsupported_release') return causeText(diagnosis) ?? title
  return [causeText(diagnosis) ?? detail ?? title, ...errors.slice(0, 5).map((one) => [pointerLabel(one.pointer), faultSentence(one)].filter(Boolean).join(': ')), ...messages.slice(0, 5).map((one) => `${one.file}:${one.line}: ${one.text}`)].join('; ')
}

/** Appends a network error as a further line, which the page shows under Details. */
export const withOriginal = (text: string, error: unknown): string => (isUnreachable(error) ? `${text}\n${problemOf(error).detail ?? ''}` : text)

/** Waits, and rejects as soon as the run is paused. */
export function wait(ms: number, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted()
  return new Promise((resolve, reject) => {
    const abort = () => {
      clearTimeout(timer)
      reject(new Error('paused'))
    }
    const timer = setTimeout(() => {
      signal.removeEventListener('abort', abort)
      resolve()
    }, ms)
    signal.addEventListener('abort', abort, { once: true })
  })
}
