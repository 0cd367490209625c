// A deselection applies only to the clusters for which it was reviewed. The reviews of the others name it.
import type { Merge, RolloutTarget } from '../../api/types'
import { listed } from '../../shared/changes/RollBack'
import { t } from '../../text'
import type { Planned } from './review/plans'
import { groupBy } from './review/rows'

const maxUntested = 20

/** Stores a cluster's own deselections for its next review, which asks about conflicts again. */
export function withDeselected(target: RolloutTarget, reviewed: Pick<Planned, 'id' | 'answers'>[]): RolloutTarget {
  const choices = reviewed.find((one) => one.id === target.cluster)?.answers.choices
  return choices ? { ...target, deselected: Object.entries(choices).filter(([, one]) => one.answer === 'skip' && one.section === 'changes').map(([id]) => id) } : target
}

/** Stores what a cluster retains although a later wave is the first to receive it. Its calls cannot verify those items. */
export function withUntested(target: RolloutTarget, all: RolloutTarget[], reviewed: { id: string; plan: Pick<Merge, 'items'> }[]): RolloutTarget {
  const idsOf = ({ cluster }: RolloutTarget, action: string) =>
    reviewed.find((one) => one.id === cluster)?.plan.items.filter((one) => one.action === action && one.cause !== 'site').map((one) => one.id) ?? []
  if (target.changed || target.before !== undefined) return target // its plan is now empty
  const copied = (later: boolean) => new Set(all.filter((one) => (one.wave > target.wave) === later).flatMap((one) => idsOf(one, 'copy')))
  const [earlier, later] = [copied(false), copied(true)]
  return { ...target, untested: idsOf(target, 'retain').filter((id) => later.has(id) && !earlier.has(id)).slice(0, maxUntested) }
}

/** Warnings about what a plan copies although it was deselected for other clusters. */
export function deselectedElsewhere({ items }: Merge, others: RolloutTarget[]): string[] {
  const copied = new Set(items.filter((one) => one.action === 'copy').map((one) => one.id))
  const found = others.map(({ name, deselected = [] }) => ({ name, items: deselected.filter((id) => copied.has(id)).toSorted().join(', ') })).filter((one) => one.items !== '')
  return groupBy(found, (one) => one.items).map((same) => t('review.deselectedElsewhere', { items: same[0].items, names: listed(same.map((one) => one.name)) }))
}
