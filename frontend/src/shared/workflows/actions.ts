// Which actions apply to which runs, and the request and commands that a dialog's fields result in.
import { readJSON, writeJSON } from '../../api/json'
import { may } from '../../api/role'
import type { Cluster, WorkflowAction, WorkflowEvent, WorkflowRun } from '../../api/types'
import type { Words } from '../router/actions'

export const verbs = ['signal', 'retry', 'settle', 'resume', 'extend', 'rerun', 'migrate', 'cancel', 'close'] as const
export type Verb = (typeof verbs)[number]

export const permitted = (cluster: Cluster): Verb[] => verbs.filter((verb) => may(cluster, verb === 'migrate' ? 'developer' : 'operator'))

/** The actions that the role and at least one of the runs allow. */
export const offered = (cluster: Cluster, runs: readonly WorkflowRun[]): Verb[] => permitted(cluster).filter((verb) => runs.some((run) => run.actions.includes(verb)))

/** Whether a protected cluster requires its name. */
export const isDestructive = (verb: Verb): boolean => verb === 'cancel' || verb === 'resume' || verb === 'close'

/** Whether the action starts with a dry run, whose outcomes the operator confirms. */
export const isChecked = (verb: Verb): verb is 'migrate' | 'rerun' => verb === 'migrate' || verb === 'rerun'

/** Whether one of the run's steps may have happened. */
export const hasUnknownStep = (run: WorkflowRun): boolean => run.pending?.some(mayHaveHappened) ?? false

export const needsDecision = ({ status = '' }: WorkflowEvent): boolean => ['unknown', 'failed', 'too_large'].includes(status)

export const isRetryable = ({ status = '' }: WorkflowEvent): boolean => ['unknown', 'failed', 'retrying'].includes(status)

/** The step that waits for its next automatic attempt. */
export const retryingStep = (run: WorkflowRun): WorkflowEvent | undefined => (run.state === 'running' ? run.pending?.find(({ status }) => status === 'retrying') : undefined)

/** Whether a retry can repeat an effect. */
export const mayHaveHappened = (step: WorkflowEvent | undefined): boolean => step?.status === 'unknown'

/** Runs to which one decision applies. Without a step, a retry only replays the workflow's code. */
export interface Group {
  id: string
  workflow: string
  step: WorkflowEvent | undefined
  runs: WorkflowRun[]
}

/** Groups runs by step, so that one result never reaches different steps, or a step and its undo. */
export function groupsOf(verb: Verb, runs: readonly WorkflowRun[]): Group[] {
  const groups = new Map<string, Group>()
  for (const run of runs) {
    const steps = run.pending?.filter(verb === 'retry' ? isRetryable : needsDecision) ?? []
    for (const step of steps.length > 0 ? steps : [undefined]) {
      const id = JSON.stringify([run.workflow, step?.kind, step?.name, step?.status])
      const group = groups.get(id) ?? { id, workflow: run.workflow, step, runs: [] }
      if (group.runs.at(-1) !== run) group.runs.push(run)
      groups.set(id, group)
    }
  }
  return [...groups.values()]
}

/** The fields of an action's dialog. */
export interface Draft {
  verb: Verb
  signal?: string
  signalID?: string
  /** The signal responds to an approval, and cannot be changed in the dialog. */
  isResponse?: boolean
  /** A signal's data or a step's result. */
  json?: string
  happened?: boolean | undefined
  reason?: string
  /** The operator accepts that a retry can repeat an effect, or that closing drops an unknown outcome. */
  acknowledged?: boolean
  /** Resume without a decision about each run's next step. */
  unconfirmed?: boolean
  /** The new deadline as a local time, YYYY-MM-DDTHH:MM. */
  until?: string
  /** The workflow's new name. */
  to?: string
}

/** Returns undefined for an empty or invalid text. */
export function parsed(json = ''): unknown {
  try {
    return readJSON(json)
  } catch {
    return undefined
  }
}

export const isInvalid = (json = ''): boolean => json.trim() !== '' && parsed(json) === undefined

type Options = Omit<WorkflowAction, 'runs'>

function settlement({ happened, json, reason = '' }: Draft): Options | undefined {
  if (happened === false) return reason.trim() ? { fail: reason.trim() } : undefined
  return happened && parsed(json) !== undefined ? { result: parsed(json) } : undefined
}

function optionsOf(draft: Draft, step: WorkflowEvent | undefined): Options | undefined {
  const { verb, signal = '', signalID = '', json, reason = '' } = draft
  if (verb === 'signal') return signal.trim() && !isInvalid(json) ? { signal: signal.trim(), signal_id: signalID, data: parsed(json) } : undefined
  if (verb === 'retry') return mayHaveHappened(step) && !draft.acknowledged ? undefined : {}
  if (verb === 'settle') return settlement(draft)
  if (verb === 'resume') return { confirm: !draft.unconfirmed }
  return verb === 'cancel' ? { reason: reason.trim() } : {}
}

function repairOptionsOf({ verb, until, to, reason = '', acknowledged }: Draft, runs: readonly WorkflowRun[]): Options | undefined {
  if (verb === 'extend') return until ? { until: new Date(until).toISOString() } : undefined
  if (verb === 'close') return runs.some(hasUnknownStep) && !acknowledged ? undefined : { reason: reason.trim() }
  return to ? { to } : {}
}

/** Whether the action must not apply once another operator has changed the run. */
const isRepair = (verb: Verb): boolean => verb === 'rerun' || verb === 'close' || verb === 'extend'

/** Whether the action decides about one attempt, and must not apply once the run has changed. */
export const isDecision = (verb: Verb): boolean => verb === 'retry' || verb === 'settle'

/** Returns undefined while a field is missing or invalid. */
export function requestOf(draft: Draft, runs: readonly WorkflowRun[], step?: WorkflowEvent): WorkflowAction | undefined {
  const options = isRepair(draft.verb) || draft.verb === 'migrate' ? repairOptionsOf(draft, runs) : optionsOf(draft, step)
  if (!options || runs.length === 0) return undefined
  // Parallel steps can share a name, but a key belongs to one run.
  const label = step?.kind === 'undo' ? `undo ${step.name}` : step?.name
  const selector = runs.length === 1 ? step?.key : label
  // An approval applies only to the wait that the user saw.
  const isConditional = (awaits: readonly string[] = []): boolean => isDecision(draft.verb) || isRepair(draft.verb) || awaits.includes(options.signal ?? '')
  return { ...options, ...(selector && { step: selector }), runs: runs.map(({ workflow, id, version, awaits }) => ({ workflow, id, ...(isConditional(awaits) && { version }) })) }
}

/** One command per run. */
export function commandsOf(verb: Verb, request: WorkflowAction): Words[] {
  const values = {
    '-d': writeJSON(request.data), '--id': request.signal_id, '--step': request.step, '--result': writeJSON(request.result), '--fail': request.fail, '--message': request.reason,
    '--until': request.until, '--to': request.to,
  }
  const flags = [...Object.entries(values).filter(([, value]) => value).flat(), request.confirm === false && '--confirm=false', request.dry_run && '--dry-run']
  return request.runs.map(({ workflow, id, version }) => ['workflow', verb, workflow, id, request.signal, ...flags, ...(version ? ['--version', String(version)] : [])])
}
