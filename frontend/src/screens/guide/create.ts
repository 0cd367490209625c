// Creates a plan step by step. Every request fails if its name exists, so nothing is overwritten.
import { admin, definitionPath } from '../../api/queries'
import { confirmed } from '../../api/role'
import type { Cluster, Definition, Deployed, Written } from '../../api/types'
import type { NewDefinition, Plan } from './plan'

export interface Step {
  kind: string
  name: string
}

export const stepsOf = (plan: Plan): Step[] => [...plan.prerequisites, ...(plan.code ? [{ kind: 'service', name: plan.service }] : []), plan.trigger]

/** `problems` are reasons why a created definition is not active. `left` is what a failure could not remove. */
export type Outcome = { ok: true; problems: string[] } | { ok: false; failed: Step; error: unknown; left: Step[] }

export const newKey = () => Array.from(crypto.getRandomValues(new Uint8Array(24)), (byte) => byte.toString(16).padStart(2, '0')).join('')

const reason = 'guided integration'

/** Reports the number of completed steps as it proceeds. After a failure it deletes what it has created. */
export async function create(cluster: Cluster, plan: Plan, onProgress: (done: number) => void): Promise<Outcome> {
  const steps = stepsOf(plan)
  const problems: string[] = []
  for (const [i, step] of steps.entries()) {
    onProgress(i)
    try {
      problems.push(...await (step.kind === 'service' ? deploy(cluster, plan) : define(cluster, step as NewDefinition)))
    } catch (error) {
      return { ok: false, failed: step, error, left: await remove(cluster, steps.slice(0, i)) }
    }
  }
  return { ok: true, problems }
}

async function define(cluster: Cluster, { kind, name, spec }: NewDefinition): Promise<string[]> {
  const written = await admin<Written>(cluster.id, `definitions/${kind}`, { method: 'POST', body: { name, spec, reason } })
  return (written.problems ?? []).map((one) => `${name}: ${one.reason}`)
}

async function deploy(cluster: Cluster, { code }: Plan): Promise<string[]> {
  const body = { packages: [code], reason, base: { [code?.name ?? '']: '' } }
  const deployed = await admin<Deployed>(cluster.id, 'deploy', { method: 'POST', body, headers: confirmed(cluster) })
  return deployed.nodes.filter((node) => !node.ok).map((node) => `${node.name}: ${node.error ?? ''}`)
}

/** Deletes in reverse order and returns what remains. Version 1 spares a definition that another user has edited since. */
async function remove(cluster: Cluster, created: readonly Step[]): Promise<Step[]> {
  const left: Step[] = []
  for (const step of created.toReversed()) {
    const headers = { ...confirmed(cluster), 'If-Match': '"1"', 'X-Change-Reason': encodeURIComponent(`undo an incomplete ${reason}`) }
    await admin<Definition>(cluster.id, definitionPath(step.kind, step.name), { method: 'DELETE', headers }).catch(() => left.push(step))
  }
  return left
}
