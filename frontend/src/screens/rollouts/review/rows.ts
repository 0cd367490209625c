// Arranges the plans of clusters for display.
import type { MergeItem } from '../../../api/types'
import type { Answers, Section } from './answers'
import type { Planned } from './plans'

export function groupBy<T>(all: readonly T[], keyOf: (one: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>()
  for (const one of all) {
    const group = groups.get(keyOf(one))
    if (group) group.push(one)
    else groups.set(keyOf(one), [one])
  }
  return [...groups.values()]
}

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

/** Omits the values that the user has entered, which their inputs show. */
export function rowsOf(members: Planned[]): Row[] {
  const keyOf = ({ entry, item, section }: Occurrence) => [item.id, item.op, item.cause, section, item.kind === 'package' ? entry.plan.packages?.find((one) => one.package === item.name)?.current : ''].join(' ')
  const all = members.flatMap((entry) => entry.plan.items.filter((item) => item.cause !== 'value').map((item) => ({ entry, item, section: sectionOf(item, entry.answers) })))
  return groupBy(all, keyOf).map((same) => ({ ...same[0], key: keyOf(same[0]), all: same }))
}
