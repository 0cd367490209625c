// Arranges the plans of clusters for display.
import type { MergeItem } from '../../../api/types'
import { isBinding } from '../../../shared/values/binding'
import { t } from '../../../text'
import type { Answer, Answers, Section } from './answers'
import type { Plan, Planned } from './plans'

export function groupBy<T>(all: readonly T[], keyOf: (one: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>()
  for (const one of all) {
    const group = groups.get(keyOf(one))
    if (group) group.push(one)
    else groups.set(keyOf(one), [one])
  }
  return [...groups.values()]
}

/** Like the digest, but ignores each cluster's own value of a field that moves into a variable. */
function planKey({ digest, items, risks = [], errors = [] }: Plan): string {
  const offered = items.filter((one) => one.action !== 'retain')
  if (!offered.some((one) => isBinding(one.source))) return digest
  const parts = offered.map(({ id, op, action, source, target }) => JSON.stringify([id, op, action, source, isBinding(source) ? null : target]))
  return [...parts, ...[...risks, ...errors].map(({ code, item = '' }) => `${code} ${item}`)].toSorted().join('\n')
}

/** Answered items count, so that a group does not move while the user works on it. */
function urgency({ plan, answers }: Planned): number {
  const sections = new Set(plan.items.map((item) => sectionOf(item, answers)))
  if (sections.has('conflicts')) return 4
  const notices = [plan.errors, plan.missing, plan.consequences, plan.risks, plan.warnings, ...plan.packages?.map((one) => one.warnings) ?? []]
  const risky = notices.some((some) => !!some?.length) || plan.items.some((one) => one.op === 'delete' && sectionOf(one, answers) === 'changes')
  return (risky ? 2 : 0) + Number(sections.has('changes'))
}

/** The clusters that share a plan: first those with conflicts, then those with errors or risks, and last those without changes. */
export const planGroups = (all: Planned[]): [Planned, ...Planned[]][] =>
  groupBy(all, (one) => planKey(one.plan)).map((group) => ({ group, rank: Math.max(...group.map(urgency)) })).sort((a, b) => b.rank - a.rank).map((one) => one.group)

interface Occurrence {
  entry: Planned
  item: MergeItem
  section: Section
}

/** One item, and the clusters that have it. Clusters with the same digest can differ in what they retain. */
export interface Row extends Occurrence {
  key: string
  all: Occurrence[]
}

/** An answered item stays in the section where the user answered it. */
function sectionOf(item: MergeItem, answers: Answers): Section {
  if (item.action === 'conflict') return 'conflicts'
  return answers.choices[item.id]?.section ?? (item.action === 'copy' ? 'changes' : 'retained')
}

/** The answers to a conflict, with their labels. A revert has no source. */
export function choicesOf(item: MergeItem, source: string | undefined): [Answer, string][] {
  if (item.cause === 'older_source') return [['take', t('review.takeOlder')]]
  if (source === undefined) return [['take', t('review.restore')], ['keep', t('review.keep')]]
  const take = item.field || item.op === 'update' ? t('review.take', { name: source }) : t(`review.op.${item.op}`)
  return [['take', take], ['keep', t(item.op === 'create' && !item.field ? 'review.keepAbsent' : 'review.keep')], ['skip', t('review.skip')]]
}

/** Omits the values that the user has entered, which their inputs show. */
export function rowsOf(members: Planned[]): Row[] {
  const keyOf = ({ entry, item, section }: Occurrence) => [item.id, item.op, item.cause, section, item.kind === 'package' ? entry.plan.packages?.find((one) => one.package === item.name)?.current : ''].join(' ')
  const all = members.flatMap((entry) => entry.plan.items.filter((item) => item.cause !== 'value').map((item) => ({ entry, item, section: sectionOf(item, entry.answers) })))
  return groupBy(all, keyOf).map((same) => ({ ...same[0], key: keyOf(same[0]), all: same }))
}
