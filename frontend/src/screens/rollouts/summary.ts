import { isUnfinished } from '../../api/rollouts'
import type { Rollout, RolloutTarget } from '../../api/types'
import type { Tone } from '../../shared/ui/Status'

export type Summary = 'new' | 'running' | 'failed' | 'unverified' | 'stopped' | 'pending' | 'aborted' | 'done' | 'reverting' | 'reverted'

/** The state of a whole rollout. */
export function summaryOf(rollout: Rollout, running: boolean): Summary {
  if (running) return 'running'
  if (rollout.reverting) return isUnfinished(rollout) ? 'reverting' : 'reverted'
  if (rollout.targets.some((one) => one.state === 'failed')) return 'failed'
  if (rollout.targets.some((one) => one.state === 'unverified')) return 'unverified'
  if (rollout.targets.some((one) => one.state === 'stopped')) return 'stopped'
  if (rollout.targets.every((one) => one.state === 'pending' && !one.detail)) return 'new'
  return isUnfinished(rollout) ? 'pending' : rollout.aborted ? 'aborted' : 'done'
}

/** The state that a cluster's row shows. */
export function stateOf(rollout: Rollout, { state, before, changed }: RolloutTarget, running: boolean): string {
  if (!running && ['rehearsing', 'applying', 'observing'].includes(state)) return 'interrupted'
  const stopped = rollout.reverting === true || summaryOf(rollout, running) === 'failed'
  if (rollout.reverting && state === 'stopped') return 'untouched'
  return stopped && state === 'pending' && before === undefined && !changed ? 'untouched' : state
}

const tones: Readonly<Record<string, Tone>> = {
  done: 'ok', failed: 'critical', running: 'running', rehearsing: 'running', applying: 'running', observing: 'running', new: 'waiting', pending: 'waiting',
  skipped: 'stopped', aborted: 'stopped', rolled_back: 'stopped', reverted: 'stopped', untouched: 'stopped',
}

/** The tone of a summary or of a cluster's state. */
export const toneOf = (state: string): Tone => tones[state] ?? 'warning'
