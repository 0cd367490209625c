// An answer applies only to the clusters for which it was given. The others neither inherit nor ignore a deselection.
import type { Merge, MergeItem, RolloutTarget } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import { listed } from '../../shared/changes/RollBack'
import { labelOfID } from '../../shared/ui/kinds'
import { t } from '../../text'
import type { Candidate } from './Review'
import { type Answers, initialAnswers } from './review/answers'
import { type Entry, isPlanned, type Plan, type Planned, type Start } from './review/plans'
import { groupBy } from './review/rows'
import { blocks } from './waves'

const maxUntested = 20

const isNewField = (item: MergeItem): boolean => item.op === 'create' && !!item.field

/** A plan with a note has no items, for example because the change has already arrived. */
const retainedBy = (target: RolloutTarget, plan: Plan | undefined): string[] =>
  (!plan || plan.note ? target.retained ?? [] : plan.items.filter((one) => one.action === 'retain' && one.cause !== 'site').map((one) => one.id))

/** Stores a cluster's answers for its next review, also if the cluster is deselected. */
export function withReview(target: RolloutTarget, entries: Entry[]): RolloutTarget {
  const entry = entries.find((one) => one.id === target.cluster)
  if (!entry) return target
  const { plan, answers, excluded } = entry
  if (!plan) return { ...target, excluded }
  // What was accepted before may have had other answers.
  const accepted = target.rehearsal_accepted && target.before === undefined && !target.changed && { rehearsal_accepted: false }
  // Entered values are not stored, so without them the answer would copy the source's.
  const definitionOf = (id: string) => id.split('/', 2).join('/')
  const entered = new Set(Object.keys(answers.values).map(definitionOf))
  const choices = Object.entries(answers.choices).filter(([id, one]) => one.answer !== 'take' || !entered.has(definitionOf(id)))
  return { ...target, ...accepted, excluded, retained: retainedBy(target, plan), choices: Object.fromEntries(choices.map(([id, one]) => [id, { revision: plan.revision, ...one }])) }
}

/** Restores what withReview stored. */
export const resumed = (one: Candidate): Start =>
  ({ ...one, excluded: one.target.excluded === true, answers: { ...initialAnswers(), choices: (one.target.choices ?? {}) as Answers['choices'] } })

/** Stores what a cluster retains although a later wave is the first to receive it. Its calls cannot verify those items. */
export function withUntested(target: RolloutTarget, all: RolloutTarget[], reviewed: { id: string; plan: Pick<Merge, 'items'> }[]): RolloutTarget {
  const idsOf = ({ cluster }: RolloutTarget, action: string) =>
    reviewed.find((one) => one.id === cluster)?.plan.items.filter((one) => one.action === action && one.cause !== 'site').map((one) => one.id) ?? []
  if (target.changed || target.before !== undefined) return target // its plan is now empty
  const copied = (later: boolean) => new Set(all.filter((one) => (one.wave > target.wave) === later).flatMap((one) => idsOf(one, 'copy')))
  const [earlier, later] = [copied(false), copied(true)]
  return { ...target, untested: idsOf(target, 'retain').filter((id) => later.has(id) && !earlier.has(id)).slice(0, maxUntested) }
}

/** Adds to each plan what follows from the other clusters: from their current answers, or else their stored ones. */
export function crossCheck(entries: Entry[], targets: RolloutTarget[]): Entry[] {
  const all = targets.map((target) => {
    const entry = entries.find((one) => one.id === target.cluster)
    const choices: Record<string, { answer: string }> = entry?.answers.choices ?? target.choices ?? {}
    const included = entry !== undefined && !entry.excluded && (entry.busy || isPlanned(entry))
    return { target, choices, included, runs: target.changed === true || included, retained: new Set(retainedBy(target, entry?.plan)) }
  })
  const skips = all.flatMap(({ target, choices }) => Object.keys(choices).filter((id) => choices[id]?.answer === 'skip').map((id) => ({ id, name: target.name })))
  const deselected = new Map(groupBy(skips, (one) => one.id).map((same) => [same[0].id, listed(same.map((one) => one.name))]))
  return entries.map((entry) => {
    if (!isPlanned(entry)) return entry
    const earlier = all.filter(({ target }) => target.wave < entry.target.wave || target.state === 'done')
    const isTested = (item: MergeItem) => earlier.length === 0 || earlier.some(({ runs, retained }) => runs && !retained.has(item.id) && !retained.has(keyOf(item)))
    const untested = entry.plan.items.filter((one) => one.action === 'copy' && one.cause !== 'site' && one.cause !== 'value' && !isTested(one))
    const ids = new Set(untested.map((one) => one.id))
    const items = listed(untested.filter((one) => !(isNewField(one) && ids.has(keyOf(one)))).map((one) => labelOfID(one.id)))
    const warnings = [...(untested.length > 0 ? [t('review.untested', { items })] : []), ...entry.plan.warnings ?? []]
    const blocking = earlier.filter(({ target, included }) => !included && blocks(target)).map(({ target }) => target.name)
    const errors = [...(blocking.length > 0 ? [{ code: 'earlier_wave', message: t('review.waveBlocked', { names: listed(blocking) }) }] : []), ...entry.plan.errors ?? []]
    return { ...entry, plan: { ...requireAnswers(entry, deselected), warnings, errors } }
  })
}

/** Turns the deselected items that a plan would copy without an answer into conflicts. */
function requireAnswers({ plan, answers }: Planned, deselected: ReadonlyMap<string, string>): Plan {
  const open = new Set(plan.items.filter((one) => one.action === 'copy' && one.cause !== 'value' && deselected.has(one.id) && !answers.choices[one.id]).map((one) => one.id))
  return {
    ...plan, deselected, conflicts: plan.conflicts + open.size,
    items: plan.items.filter((one) => open.has(one.id) || !(isNewField(one) && open.has(keyOf(one)))).map((one) => (open.has(one.id) ? { ...one, action: 'conflict' } : one)),
    // Separates the cluster from those that have answered.
    digest: [plan.digest, ...open].join(' '),
  }
}
