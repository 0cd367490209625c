// Creates a plan step by step. Every request fails if its name exists, so nothing is overwritten.
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster } from '../../api/types'
import type { NewDefinition, Plan } from './plan'

export interface Step {
  kind: string
  name: string
}

export const stepsOf = (plan: Plan): NewDefinition[] => [...plan.prerequisites, plan.trigger]

/** `problems` are reasons why a created definition is not active. `left` is what a failure could not remove. */
export type Outcome = { ok: true; problems: string[] } | { ok: false; failed: Step; error: unknown; left: Step[] }

const reason = 'guided integration'

/** Reports the number of completed steps as it proceeds. After a failure it deletes what it has created. */
export async function create(cluster: Cluster, plan: Plan, onProgress: (done: number) => void): Promise<Outcome> {
  const steps = stepsOf(plan)
  const problems: string[] = []
  for (const [i, step] of steps.entries()) {
    onProgress(i)
    try {
      problems.push(...await define(cluster, step))
    } catch (error) {
      return { ok: false, failed: step, error, left: await remove(cluster, steps.slice(0, i)) }
    }
  }
  return { ok: true, problems }
}

async function define(cluster: Cluster, { kind, name, spec }: NewDefinition): Promise<string[]> {
  const written = await api.createDefinition(cluster.id, { kind, body: { name, spec, reason } })
  return (written.problems ?? []).map((one) => `${name}: ${one.reason}`)
}

/** Deletes in reverse order and returns what remains. Version 1 spares a definition that another user has edited since. */
async function remove(cluster: Cluster, created: readonly Step[]): Promise<Step[]> {
  const left: Step[] = []
  for (const step of created.toReversed()) {
    const input = { kind: step.kind, name: step.name, 'If-Match': '"1"', 'X-Change-Reason': encodeURIComponent(`undo an incomplete ${reason}`) }
    await api.deleteDefinition(cluster.id, input, { headers: confirmed(cluster) }).catch(() => left.push(step))
  }
  return left
}
