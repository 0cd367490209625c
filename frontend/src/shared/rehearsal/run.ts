// Starts a rehearsal and follows it to its end.
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import type { Rehearsal, RehearsalRequest } from '../../api/types'
import { t } from '../../text'

const firstPollMs = 200
const maxPollMs = 2_000
/** How many polls in a row may fail. */
const maxFailures = 4

/** The user may not rehearse on this cluster, so trying again does not help. */
export class Forbidden extends Error {}

/** Resolves early if the signal aborts. */
const sleep = (ms: number, signal: AbortSignal): Promise<void> => new Promise((resolve) => {
  const finish = () => {
    clearTimeout(timer)
    signal.removeEventListener('abort', finish)
    resolve()
  }
  const timer = setTimeout(finish, ms)
  signal.addEventListener('abort', finish)
})

/** The request is never aborted, because only its response has the ID that cancels the rehearsal. */
async function start(cluster: string, body: RehearsalRequest): Promise<Rehearsal> {
  try {
    return await api.startRehearsal(cluster, { body })
  } catch (error) {
    throw problemOf(error).code === 'forbidden' ? new Forbidden() : error
  }
}

/** Returns the result. If it rejects, such as when the signal aborts, it cancels the rehearsal on the cluster. */
export async function rehearse(cluster: string, request: RehearsalRequest, signal: AbortSignal, onProgress: (now: Rehearsal) => Promise<void> | void): Promise<Rehearsal> {
  signal.throwIfAborted()
  let now = await start(cluster, request)
  const { id } = now
  const cancel = () => void api.cancelRehearsal(cluster, { id }).catch(() => undefined) // its time limit ends it otherwise
  window.addEventListener('pagehide', cancel)
  try {
    for (let delayMs = firstPollMs, failures = 0; now.state === 'running'; delayMs = Math.min(delayMs * 2, maxPollMs)) {
      signal.throwIfAborted()
      await onProgress(now)
      await sleep(delayMs, signal)
      signal.throwIfAborted()
      try {
        now = await api.showRehearsal(cluster, { id }, { signal })
        failures = 0
      } catch (error) {
        if (problemOf(error).status === 404) throw new Error(t('rehearsal.lost'), { cause: error })
        if (++failures > maxFailures) throw error
      }
    }
    signal.throwIfAborted()
    return now
  } finally {
    window.removeEventListener('pagehide', cancel)
    if (now.state === 'running') cancel()
  }
}
