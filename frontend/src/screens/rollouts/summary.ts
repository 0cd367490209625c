import { isUnfinished } from '../../api/rollouts'
import type { Rollout, RolloutTarget } from '../../api/types'

export type Summary = 'new' | 'running' | 'failed' | 'unverified' | 'pending' | 'done' | 'reverting' | 'reverted'

/** The state of a whole rollout. */
export function summaryOf(rollout: Rollout, running: boolean): Summary {
  if (running) return 'running'
  if (rollout.reverting) return isUnfinished(rollout) ? 'reverting' : 'reverted'
  if (rollout.targets.some((one) => one.state === 'failed')) return 'failed'
  if (rollout.targets.some((one) => one.state === 'unverified')) return 'unverified'
  if (rollout.targets.every((one) => one.state === 'pending' && !one.detail)) return 'new'
  return isUnfinished(rollout) ? 'pending' : 'done'
}

/** The state that a cluster's row shows. */
export function stateOf(rollout: Rollout, { state, before, changed }: RolloutTarget, running: boolean): string {
  if (!running && (state === 'applying' || state === 'observing')) return 'interrupted'
  const stopped = rollout.reverting === true || summaryOf(rollout, running) === 'failed'
  return stopped && state === 'pending' && before === undefined && !changed ? 'untouched' : state
}

/** The `data-state` of the mark for a summary or a cluster's state. */
export function toneOf(state: string): string {
  if (state === 'done') return 'up'
  if (state === 'failed') return 'down'
  return ['skipped', 'rolled_back', 'reverted', 'untouched'].includes(state) ? 'stopped' : 'unknown'
}
