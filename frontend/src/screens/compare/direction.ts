// Proposes the clusters to compare, so that a promotion leads from test to production.
import { isReadable } from '../../api/reachability'
import type { Cluster } from '../../api/types'

const production = 4
const unknown = 3

/** The usual English and German words for the stages, in the order in which a change passes them. */
const stages: readonly RegExp[] = [/^(dev|develop\w*|entwicklung\w*|local|lokal|sandbox)$/, /^(test\w*|qa|qs)$/, /^(stag(e|ing)|uat|preprod\w*|abnahme\w*)$/]
const productionWords = /^(prod|prd|produ[ck]ti\w*|live)$/

function stageNamed(text = ''): number | undefined {
  const words = text.toLowerCase().split(/[^a-z]+/)
  const early = stages.findIndex((stage) => words.some((word) => stage.test(word)))
  if (early >= 0) return early
  return words.some((word) => productionWords.test(word)) ? production : undefined
}

function stageOf(cluster: Cluster): number {
  const implied = cluster.copy_of ? stageNamed('test') : cluster.protected ? production : undefined
  return stageNamed(cluster.environment) ?? stageNamed(cluster.tag) ?? stageNamed(cluster.name) ?? implied ?? unknown
}

/** Returns the IDs of the source and the target. A given one is retained. */
export function proposedPair(clusters: readonly Cluster[], source?: string, target?: string): [string | undefined, string | undefined] {
  const latestFirst = clusters.filter(isReadable).sort((a, b) => stageOf(b) - stageOf(a))
  const others = latestFirst.filter((one) => one.id !== target)
  const earliest = Math.min(...others.map(stageOf))
  // The last stage before production has the tested change.
  const from = source ?? (others.find((one) => stageOf(one) < unknown) ?? others.find((one) => stageOf(one) === earliest))?.id
  return [from, target ?? latestFirst.find((one) => one.id !== from)?.id]
}
