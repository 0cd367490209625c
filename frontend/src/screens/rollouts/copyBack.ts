// Limits the plan of a copy back to the local changes. Any other difference is the target's newer work.
import * as api from '../../api/operations'
import { isObject } from '../../api/pointer'
import type { MergeItem, RolloutExport } from '../../api/types'
import { t } from '../../text'
import { type Prepared, planMerge } from './merge'
import { type Answers, initialAnswers } from './review/answers'

/** An item can cover several fields, such as a job's cron and interval. Its values are then objects. */
const fieldsOf = ({ id, source, target }: MergeItem): string[] =>
  [id, ...[source, target].filter(isObject).flatMap((value) => Object.keys(value)).map((name) => id.replace(/[^./]*$/, name))]

/** Gives each definition that the target has renamed the ID that it has there, by which the planner matches it. */
async function followRenames(cluster: string, exported: RolloutExport, missing: MergeItem[], signal: AbortSignal): Promise<RolloutExport> {
  const { source } = exported.request
  if (!source || missing.length === 0) return exported
  const current = Object.entries((await api.exportProject(cluster, {}, { signal })).source?.definitions ?? {})
  const definitions = { ...source.definitions }
  const warnings = missing.flatMap(({ id, kind, name }) => {
    const [match, ambiguous] = current.filter(([key, one]) => key.startsWith(`${kind}/`) && !(key in definitions) && one.former_names?.includes(name))
    if (!match?.[1].id || ambiguous) return []
    definitions[id] = { ...definitions[id], id: match[1].id }
    return [t('review.renamedHere', { item: id, name: match[0] })]
  })
  return warnings.length === 0 ? exported : { ...exported, request: { ...exported.request, source: { ...source, definitions } }, warnings: [...exported.warnings ?? [], ...warnings] }
}

/** `drift` has the IDs of the changed fields and packages. What they need and the target lacks is still created. */
export async function planCopyBack(cluster: string, original: RolloutExport, drift: string[], answers: Answers, signal: AbortSignal): Promise<Prepared> {
  const byName = await planMerge(cluster, original, answers, signal)
  const exported = await followRenames(cluster, original, byName.plan.items.filter((one) => (one.op === 'create' && !one.field) || (one.op === 'rename' && one.cause === 'target_changed')), signal)
  const whole = exported === original ? byName : await planMerge(cluster, exported, answers, signal)
  const others = whole.plan.items.filter((one) => one.op === 'rename' || (one.op === 'update' && one.cause !== 'value' && !fieldsOf(one).some((id) => drift.includes(id)))).map((one) => one.id)
  const limited = others.length === 0 ? whole : await planMerge(cluster, exported, { ...answers, choices: { ...answers.choices, ...initialAnswers(others).choices } }, signal)
  const items = limited.plan.items.filter((one) => !others.includes(one.id)).map((one) => (one.cause === 'no_origin' && one.op === 'update' ? { ...one, cause: 'drift' } : one))
  return { ...limited, plan: { ...limited.plan, items } }
}
