// Names of states, reasons and steps. A value from a later release is shown as it is.
import type { WorkflowEvent, WorkflowRun } from '../../api/types'
import { optionalText, t } from '../../text'

const tones: Readonly<Record<string, string>> = { running: 'accent', waiting: 'accent', parked: 'critical', paused: 'warning', done: 'ok', failed: 'warning' }

export const stateLabel = (state: string): string => optionalText(`workflows.state.${state}`) ?? state

export const reasonLabel = (reason: string): string => optionalText(`workflows.reason.${reason}`) ?? reason

/** Separates the names of signals or parallel steps with spaces. */
export const spaced = (names = ''): string => names.replace(/, ?/g, ', ')

export const stepLabel = ({ kind, name = '' }: WorkflowEvent): string => t(kind === 'undo' ? 'workflows.event.undo' : 'workflows.event.step', { name })

export const RunState = ({ run }: { run: Pick<WorkflowRun, 'state'> }) => <span className="badge" data-tone={tones[run.state]}>{stateLabel(run.state)}</span>
