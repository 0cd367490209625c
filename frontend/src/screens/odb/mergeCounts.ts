import type { Key } from '../../text'

const labels: [string, Key][] = [
  ['Once keys run twice', 'odb.merged.repeatedKeys'],
  ['Dead letters', 'odb.merged.deadLetters'],
  ['Messages that may repeat', 'odb.merged.repeatedMessages'],
  ['Job runs that may repeat', 'odb.merged.repeatedRuns'],
  ['Workflow runs with discarded progress', 'odb.merged.workflowRuns'],
  ['Discarded actions', 'odb.merged.actions'],
  ['Discarded positions', 'odb.merged.positions'],
  ['Discarded OAuth tokens', 'odb.merged.grants'],
  ['Access changes', 'odb.merged.access'],
  ['Merged once keys', 'odb.merged.keys'],
  ['Queued messages', 'odb.merged.queued'],
  ['Skipped duplicates', 'odb.merged.duplicates'],
]

/** Sums the counts in the findings of rejoined nodes, each of which reports only what it has merged itself. */
export function mergeCounts(details: string): [Key, number][] {
  const sum = (label: string): number => [...details.matchAll(new RegExp(`${label}: (\\d+)\\.`, 'g'))].reduce((n, match) => n + Number(match[1]), 0)
  return labels.map(([label, key]): [Key, number] => [key, sum(label)]).filter(([, n]) => n > 0)
}
