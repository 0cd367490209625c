// The words for a to-do item. A kind or action from a later release gets a general text.
import { isOpen, isRevertible } from '../../api/rollouts'
import type { Rollout, RolloutTarget, TodoItem } from '../../api/types'
import { type Key, optionalText, t } from '../../text'

export function titleOf({ kind, reason, subject, count }: TodoItem): string {
  const key = kind === 'paused' ? `todo.title.paused.${reason}` : `todo.title.${kind}`
  return t(optionalText(key) === undefined ? 'todo.title.other' : key as Key, { name: subject, n: count })
}

/** What the user has to do. */
export function helpOf({ kind, reason, action }: TodoItem): string | undefined {
  return optionalText(`todo.help.${reason}`) ?? optionalText(`todo.help.${kind}.${action}`) ?? optionalText(`todo.help.${kind}`)
}

export const actionText = ({ action }: TodoItem): string => optionalText(`todo.action.${action}`) ?? t('todo.action.open')

/** The clusters that a rollout has not finished with. */
export const waitingTargets = (rollout: Rollout): RolloutTarget[] => rollout.targets.filter(rollout.reverting ? isRevertible : isOpen)

export const rolloutTitle = ({ name, source }: Rollout): string => t(source ? 'todo.title.promotion' : 'todo.title.upgrade', { name })

export const rolloutsOf = (rollouts: readonly Rollout[], cluster: string): Rollout[] => rollouts.filter((one) => waitingTargets(one).some((target) => target.cluster === cluster))
