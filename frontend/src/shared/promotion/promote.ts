// Plans and applies the promotion of definitions, with their code and dependencies, from one cluster to another.
import { ApiError } from '../../api/http'
import { writeJSON } from '../../api/json'
import { getAt } from '../../api/pointer'
import { admin } from '../../api/queries'
import { confirmed } from '../../api/role'
import type { Applied, Change, Cluster, Definition, Kind, List, Plan, PlanRequest, Problem, State } from '../../api/types'
import { t } from '../../text'
import { keyOf } from '../changes/groups'
import { plan as planOn } from '../changes/queries'
import { diff } from '../values/diff'
import { adapt, type Address, type FieldChoice } from './adapt'
import { type Answers, inputText, type Need, parseInput } from './answers'
import { codeOf, hashOf } from './code'
import { closureOf, type Dependency, type Sides } from './dependencies'
import { comparable, fieldsByKind } from './spec'

export { type Answers, type Need, noAnswers } from './answers'

export interface PromotionRequest {
  from: Cluster
  /** The revision of the source to read. */
  revision: number
  /** kind/name of the selected definitions. */
  keys: string[]
  to: Cluster
}

export interface PromotionPlan {
  from: Cluster
  to: Cluster
  /** The target's revision. */
  revision: number
  /** The target's own plan if `ready`; otherwise a preview. Empty if the target already matches. */
  changes: Change[]
  needs: Need[]
  /** Every need is answered, and the target accepts the result. */
  ready: boolean
  /** Why the target rejects the definitions or the code. Other answers may resolve it. */
  problem?: Problem
  dependencies: Dependency[]
  fields: FieldChoice[]
  addresses: Address[]
  warnings: string[]
  /** A function, so that serializing a plan never writes a secret. */
  body: () => PlanRequest
}

const failure = (status: number, code: string, detail: string) => new ApiError({ type: 'about:blank', title: code, status, code, detail })
const byKey = (state: State) => new Map(state.definitions.map((one) => [keyOf(one), one]))

/** Changes nothing. A validation error of the target is returned as `problem`; any other error rejects. */
export async function planPromotion({ from, revision, keys, to }: PromotionRequest, answers: Answers, signal?: AbortSignal): Promise<PromotionPlan> {
  const options = signal ? { signal } : {}
  const [source, target, kinds] = await Promise.all([
    admin<State>(from.id, `state?revision=${revision}`, options), admin<State>(to.id, 'state', options), admin<List<Kind>>(from.id, 'kinds', options),
  ])
  const sides: Sides = { source: byKey(source), target: byKey(target), fields: fieldsByKind(kinds.items) }
  const unknown = keys.find((key) => !sides.source.has(key))
  if (unknown !== undefined) throw failure(404, 'not_found', t('promotion.notFound', { key: unknown, name: from.name, revision }))
  const code = codeOf(from.id, to.id, source.definitions, options)
  const { definitions, dependencies, warnings } = await closureOf(keys, sides, code.callsOf, answers)
  const variables = definitions.filter((one) => one.kind === 'variable' && !sides.target.has(keyOf(one))).map((one) => newVariable(one, answers))
  const adapted = definitions.filter((one) => one.kind !== 'variable')
    .map((one) => ({ ...one, ...adapt(sides.fields.get(one.kind) ?? [], one, sides.target.get(keyOf(one)), answers) }))
  const deployed = new Map(definitions.filter((one) => hashOf(one) !== '' && hashOf(one) !== hashOf(sides.target.get(keyOf(one)))).map((one) => [hashOf(one), one]))
  const packages = await Promise.all([...deployed.values()].map(code.packageOf))
  const documents = [...variables, ...adapted].map(({ kind, name, spec }) => ({ name: `${kind}/${name}`, text: writeJSON({ kind, name, spec }) }))
  const plan: PromotionPlan = {
    from, to, revision: target.revision, ready: false, dependencies, warnings,
    changes: [...variables, ...adapted].flatMap((one) => preview(one, sides)),
    needs: [...variables.map((one) => one.need), ...adapted.flatMap((one) => one.secrets)],
    fields: adapted.flatMap((one) => one.fields),
    addresses: adapted.flatMap((one) => one.addresses),
    body: () => ({ documents, ...(packages.length > 0 && { packages }) }),
  }
  if (plan.needs.some((one) => !one.answered)) return plan
  return documents.length === 0 ? { ...plan, ready: true } : validated(plan, signal)
}

/** Only the name and the type of the value come from the source. */
function newVariable(variable: Definition, answers: Answers): Definition & { need: Need } {
  const id = keyOf(variable)
  const example = getAt(variable.spec, ['value']) ?? ''
  const text = answers.values[id] ?? ''
  const need: Need = { id, type: 'variable', label: variable.name, example: inputText(example), answered: text !== '' || inputText(example) === '' }
  return { ...variable, spec: { ...(variable.spec as object), value: parseInput(text, example) }, need }
}

function preview({ kind, name, spec }: Definition, { target, fields }: Sides): Change[] {
  const own = fields.get(kind) ?? []
  const current = target.get(keyOf({ kind, name }))
  const differences = diff(current && comparable(own, current.spec), comparable(own, spec))
  return current && differences.length === 0 ? [] : [{ op: current ? 'update' : 'create', kind, name, diff: differences }]
}

const moved = (to: Cluster) => failure(409, 'conflict', t('promotion.moved', { name: to.name }))

async function validated(plan: PromotionPlan, signal: AbortSignal | undefined): Promise<PromotionPlan> {
  let planned: Plan
  try {
    planned = await planOn(plan.to.id, plan.body(), signal)
  } catch (error) {
    if (error instanceof ApiError && error.problem.status === 422) return { ...plan, problem: error.problem }
    throw error
  }
  // The documents contain the target's secrets and addresses as they were read, so they are valid only for that revision.
  if (planned.revision !== plan.revision) throw moved(plan.to)
  return { ...plan, ready: true, changes: planned.changes, warnings: [...plan.warnings, ...planned.warnings ?? []] }
}

/** Commits code and definitions as one revision. Rejects with a conflict if the target has changed since the plan. */
export async function applyPromotion(plan: PromotionPlan, reason: string): Promise<Applied> {
  const { to, revision } = plan
  if (!plan.ready) throw failure(422, 'invalid', t('promotion.notReady', { name: to.name }))
  // The server checks no revision if it gets 0, or no request at all.
  const empty = plan.changes.length === 0
  if ((revision === 0 || empty) && (await admin<State>(to.id, 'state')).revision !== revision) throw moved(to)
  if (empty) return { revision, changes: [], running: true }
  return admin<Applied>(to.id, 'apply', { method: 'POST', headers: confirmed(to), body: { ...plan.body(), revision, ...(reason && { reason }) } })
}
