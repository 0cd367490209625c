// The filter of the run list, and the number of runs behind each of its choices.
import type { Workflow } from '../../api/types'
import type { Words } from '../router/actions'
import type { RunFilter } from '../router/behind'

export const filterFields = ['workflow', 'state', 'step', 'reason', 'q'] as const
export const reasons = ['unknown_outcome', 'step_failed', 'undo_failed', 'not_deterministic', 'code_failed', 'too_large', 'approval', 'not_started', 'closed', 'declined', 'moved', 'child'] as const

const openStates = ['running', 'waiting', 'parked', 'paused']
const states = ['open', ...openStates, 'overdue', 'done', 'failed', 'cancelled']

export const isOpen = (state: string): boolean => openStates.includes(state)

export interface Facet {
  value: string
  runs: number
}

/** Overdue runs are not counted by step, and declined ones not as failed. */
function count(workflows: readonly Workflow[], state?: string, step?: string): number {
  if (state === 'overdue') return step ? 0 : workflows.reduce((sum, one) => sum + one.overdue, 0)
  return workflows.flatMap((one) => one.counts)
    .filter((one) => !state || (state === 'open' ? isOpen(one.state) : one.state === state))
    .filter((one) => !step || one.step === step)
    .reduce((sum, one) => sum + one.runs - (state === 'failed' ? one.declined ?? 0 : 0), 0)
}

/** Each level counts within the choices above it. A chosen value remains without runs, so that it can be cleared. */
export function facetsOf(workflows: readonly Workflow[], filter: RunFilter): Record<'workflow' | 'state' | 'step', Facet[]> {
  const named = (name?: string) => workflows.filter((one) => !name || one.name === name)
  const chosen = named(filter.workflow)
  const distinct = (values: (string | undefined)[]) => [...new Set(values)].flatMap((value) => value || []).sort()
  const steps = chosen.flatMap((one) => one.counts).map((one) => one.step)
  return {
    workflow: distinct([...workflows.map((one) => one.name), filter.workflow]).map((value) => ({ value, runs: count(named(value)) })),
    state: states.map((value) => ({ value, runs: count(chosen, value) })).filter((one) => one.runs > 0 || one.value === filter.state),
    step: distinct([...steps, filter.step]).map((value) => ({ value, runs: count(chosen, filter.state, value) })).filter((one) => one.runs > 0 || one.value === filter.step),
  }
}

export const listCommand = ({ workflow, state, step, reason, q }: RunFilter): Words =>
  ['workflows', workflow, state && '--state', state, step && '--step', step, reason && '--reason', reason, q && '--search', q]
