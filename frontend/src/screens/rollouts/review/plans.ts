// Holds each cluster's answers and its plan for them. Answers can contain secrets, so they stay out of the query cache.
import { useEffect, useSyncExternalStore } from 'react'
import type { Cluster, Merge, MergeItem, MergeRequest } from '../../../api/types'
import { same } from '../../../shared/values/diff'
import { messageOf } from '../progress'
import type { Candidate } from '../Review'
import { type Answers, initialAnswers, withChoice, withCurrentValues } from './answers'
import { useReviewState } from './state'

export interface Plan extends Merge {
  /** Shown instead of "no changes". */
  note?: string
  /** What was planned, for the rehearsal. */
  request?: MergeRequest | undefined
  /** Variables that the user must enter. */
  missing?: string[]
  /** By item ID, the names of the clusters for which it is deselected or postponed. */
  deselected?: ReadonlyMap<string, string>
}

export const emptyPlan = (note: string): Plan => ({ revision: 0, applied: false, digest: note, items: [], conflicts: 0, changes: [], note })

export type Planner = (cluster: Cluster, answers: Answers, signal: AbortSignal) => Promise<Plan>

export interface Entry extends Candidate {
  id: string
  answers: Answers
  /** The latest plan. It remains after a failure, so that the answer that caused it can be changed. */
  plan?: Plan
  failure?: string | undefined
  busy: boolean
  /** The user has deselected the cluster. */
  excluded: boolean
}

/** A cluster, optionally with the state of its last review. */
export type Start = Candidate & Partial<Pick<Entry, 'answers' | 'excluded'>>

export type Planned = Entry & { cluster: Cluster; plan: Plan }

export const isPlanned = (entry: Entry): entry is Planned => !entry.excluded && entry.cluster !== undefined && entry.plan !== undefined

export const hasErrors = ({ plan, failure }: Planned): boolean => failure !== undefined || !!plan.errors?.length || !!plan.missing?.length

export const isApplicable = (entry: Planned): boolean => entry.plan.conflicts === 0 && !hasErrors(entry)

/** How long an answer must rest before it is planned. */
const restMs = 250

export class Plans {
  private entries: Entry[]
  private readonly requests = new Map<string, AbortController>()
  private readonly listeners = new Set<() => void>()

  constructor(candidates: Start[], private readonly planner: Planner) {
    this.entries = candidates.map((one) => ({ answers: initialAnswers(), excluded: false, ...one, id: one.target.cluster, busy: one.cluster !== undefined }))
  }

  readonly snapshot = (): Entry[] => this.entries

  readonly subscribe = (changed: () => void): (() => void) => {
    this.listeners.add(changed)
    return () => this.listeners.delete(changed)
  }

  planAll(): void {
    for (const entry of this.entries) this.plan(entry, entry.answers, 0)
  }

  answer(ids: string[], change: (now: Answers) => Answers): void {
    for (const entry of this.entries.filter((one) => ids.includes(one.id))) this.plan(entry, change(entry.answers), restMs)
  }

  exclude(id: string, excluded: boolean): void {
    this.set(id, { excluded })
  }

  cancel(): void {
    for (const request of this.requests.values()) request.abort()
  }

  private set(id: string, patch: Partial<Entry>): void {
    this.entries = this.entries.map((one) => (one.id === id ? { ...one, ...patch } : one))
    for (const listener of this.listeners) listener()
  }

  private plan(entry: Entry, answers: Answers, delayMs: number): void {
    const { id, cluster } = entry
    if (!cluster) return
    const request = new AbortController()
    this.requests.get(id)?.abort()
    this.requests.set(id, request)
    this.set(id, { answers, busy: true })
    const finish = (patch: Partial<Entry>) => { if (!request.signal.aborted) this.set(id, { ...patch, busy: false }) }
    const accept = (plan: Plan) => {
      // An answer permits overwriting only the value that the user saw.
      const seen = new Map(entry.plan?.items.filter((one) => one.cause !== 'value').map((one) => [one.id, one.target]))
      const hasChanged = (item: MergeItem) => (seen.has(item.id) ? !same(seen.get(item.id), item.target) : (answers.choices[item.id]?.revision ?? plan.revision) !== plan.revision)
      const outdated = plan.items.filter((one) => one.cause !== 'value' && answers.choices[one.id]?.answer === 'take' && hasChanged(one))
      const next = outdated.length > 0 ? outdated.reduce((now, one) => withChoice(now, one.id, undefined), answers) : withCurrentValues(answers, plan.missing ?? [], plan.items)
      if (next === answers) finish({ plan, failure: undefined })
      else if (!request.signal.aborted) this.plan(entry, next, 0)
    }
    setTimeout(() => {
      if (!request.signal.aborted) this.planner(cluster, answers, request.signal).then(accept, (error: unknown) => finish({ failure: messageOf(error) }))
    }, delayMs)
  }
}

/** Uses the arguments of the first render: a plan changes only when the user asks for it. */
export function usePlans(candidates: Start[], planner: Planner): [Entry[], Plans] {
  const [plans] = useReviewState('plans', () => new Plans(candidates, planner))
  useEffect(() => {
    plans.planAll()
    return () => plans.cancel()
  }, [plans])
  return [useSyncExternalStore(plans.subscribe, plans.snapshot), plans]
}
