// Limits the plan of a copy back to the local changes. Any other difference is the target's newer work.
import { isObject } from '../../api/pointer'
import type { MergeItem, RolloutExport } from '../../api/types'
import { type Prepared, planMerge } from './merge'
import { type Answers, initialAnswers } from './review/answers'

/** An item can cover several fields, such as a job's cron and interval. Its values are then objects. */
const fieldsOf = ({ id, source, target }: MergeItem): string[] =>
  [id, ...[source, target].filter(isObject).flatMap((value) => Object.keys(value)).map((name) => id.replace(/[^./]*$/, name))]

/** `drift` has the IDs of the changed fields and packages. What they need and the target lacks is still created. */
export async function planCopyBack(cluster: string, exported: RolloutExport, drift: string[], answers: Answers, signal: AbortSignal): Promise<Prepared> {
  const whole = await planMerge(cluster, exported, answers, signal)
  const others = whole.plan.items.filter((one) => one.op === 'update' && one.cause !== 'value' && !fieldsOf(one).some((id) => drift.includes(id))).map((one) => one.id)
  const limited = others.length === 0 ? whole : await planMerge(cluster, exported, { ...answers, choices: { ...answers.choices, ...initialAnswers(others).choices } }, signal)
  const items = limited.plan.items.filter((one) => !others.includes(one.id)).map((one) => (one.cause === 'no_origin' ? { ...one, cause: 'drift' } : one))
  return { ...limited, plan: { ...limited.plan, items } }
}
