// Asks a target for the plan of an export with the user's answers.
import { call, problemOf } from '../../api/http'
import { writeJSON } from '../../api/json'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import { writerOf } from '../../api/role'
import { createRollout, deleteRollout } from '../../api/rollouts'
import type { Merge, MergeRequest, Rollout, RolloutExport, RolloutSource } from '../../api/types'
import { listed } from '../../shared/changes/RollBack'
import { exportOf } from '../../shared/promotion/export'
import { labelOfID } from '../../shared/ui/kinds'
import { t } from '../../text'
import { messageOf } from './progress'
import { type Answers, mergeAnswers, parseInput } from './review/answers'
import { emptyPlan, type Plan } from './review/plans'

const storeExport = (id: string, exported: RolloutExport): Promise<undefined> => call(`rollouts/${id}/export`, { method: 'PUT', body: exported })

/** Exports the latest revision unless one is given. */
export async function exportSource({ cluster, keys, drift }: Omit<RolloutSource, 'revision'>, revision: number | undefined): Promise<RolloutExport> {
  const exported = await exportOf(cluster, revision, keys)
  return drift ? { ...exported, request: { ...exported.request, untracked: true } } : exported
}

/** Stores a rollout with its export, or neither. */
export async function storeCopy(draft: Parameters<typeof createRollout>[0], exported: RolloutExport): Promise<Rollout> {
  const stored = await createRollout(draft)
  try {
    await storeExport(stored.id, exported)
  } catch (error) {
    // If the rollout remains, its review exports the source again.
    await deleteRollout(stored).catch(() => undefined)
    throw error
  }
  return stored
}

/** Reads the source only if the rollout has no export yet. */
export async function loadExport(id: string, source: RolloutSource): Promise<RolloutExport> {
  const stored = await call<RolloutExport>(`rollouts/${id}/export`).catch(ifMissing)
  if (stored) return stored
  const exported = await exportSource(source, source.revision).catch((error: unknown) => { throw new Error(t('rollout.noSource', { why: messageOf(error) })) })
  await storeExport(id, exported)
  return exported
}

function ifMissing(error: unknown): undefined {
  if (problemOf(error).status !== 404) throw error
  return undefined
}

export interface Prepared {
  plan: Plan
  /** Absent if there is nothing to send. */
  request?: MergeRequest
}

/** Plans again without the answers and deletions that do not exist on this cluster. */
export async function planMerge(cluster: string, exported: RolloutExport, answers: Answers, signal: AbortSignal, unknown: string[] = []): Promise<Prepared> {
  const request = requestOf(exported, answers, unknown)
  const ignored = exported.request.select?.filter((key) => unknown.includes(key)) ?? []
  const warnings = [...exported.warnings ?? [], ...(ignored.length > 0 ? [t('review.notDeleted', { names: listed(ignored.map(labelOfID)) })] : [])]
  // To the server, an empty selection means everything.
  if (request.select?.length === 0 || (request.source?.partial && !request.documents?.length)) return { plan: { ...emptyPlan(t('promotion.nothing')), warnings } }
  const plan = await api.planMerge(cluster, { body: request }, { signal })
  const more = plan.errors?.flatMap(({ code, item }) => (code === 'unknown_item' && item && !unknown.includes(item) ? [item] : [])) ?? []
  if (more.length > 0) return planMerge(cluster, exported, answers, signal, [...unknown, ...more])
  // An export omits the admin's kinds unless they are selected, so their absence is no deletion.
  const items = plan.items.filter((one) => request.select || one.op !== 'delete' || one.action !== 'retain' || writerOf(one.kind) !== 'admin')
  return { request, plan: { ...plan, items, warnings: [...warnings, ...plan.warnings ?? []] } }
}

function requestOf({ request, variables = {} }: RolloutExport, answers: Answers, unknown: string[]): MergeRequest {
  const documents = Object.entries(answers.variables).filter(([, text]) => text !== '').map(([name, text]) => {
    const spec = { ...(variables[name] as object), value: parseInput(text === '""' ? '' : text, getAt(variables[name], ['value']) ?? '') }
    return { name: `variable/${name}`, text: writeJSON({ kind: 'variable', name, spec }) }
  })
  const local = documents.map((one) => one.name)
  return {
    ...request, documents: [...request.documents ?? [], ...documents], local, answers: mergeAnswers(answers, unknown),
    ...(request.select && { select: [...request.select.filter((key) => !unknown.includes(key)), ...local] }),
  }
}

/** The source's variables that the plan reports as missing, and the selected ones that the cluster lacks. */
export async function missingVariables(cluster: string, plan: Merge, { variables = {} }: RolloutExport, keys: string[], answers: Answers): Promise<string[]> {
  const lacks = async (name: string) => plan.missing_variables?.includes(name) === true
    || (keys.includes(`variable/${name}`) && !await api.showDefinition(cluster, { kind: 'variable', name }).catch(ifMissing))
  const names = Object.keys(variables).filter((name) => !answers.variables[name])
  const lacking = await Promise.all(names.map(lacks))
  return names.filter((_, i) => lacking[i])
}
