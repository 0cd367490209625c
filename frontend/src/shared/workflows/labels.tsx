// Names of states, reasons and steps. A value from a later release is shown as it is.
import type { WorkflowEvent, WorkflowRun } from '../../api/types'
import { StatusBadge, type Tone } from '../ui/Status'
import { optionalText, t } from '../../text'
import { isApproval } from './responses'

const tones: Readonly<Record<string, Tone>> = { running: 'running', waiting: 'waiting', parked: 'critical', paused: 'paused', done: 'ok', failed: 'warning' }

export const stateLabel = (state: string): string => optionalText(`workflows.state.${state}`) ?? state

export const reasonLabel = (reason: string): string => optionalText(`workflows.reason.${reason}`) ?? reason

/** Separates the names of signals or parallel steps with spaces. */
export const spaced = (names = ''): string => names.replace(/, ?/g, ', ')

/** A run's current step, which is the list of signals while it waits. */
export const currentStepLabel = (step = ''): string => (isApproval(step.split(/, ?/)) ? t('workflows.approval') : spaced(step))

export const stepLabel = ({ kind, name = '' }: WorkflowEvent): string => t(kind === 'undo' ? 'workflows.event.undo' : 'workflows.event.step', { name })

/** A run whose approval was declined has the state failed, but is no failure. */
export const shownState = ({ state, reason }: { state: string; reason?: string | undefined }): string => (reason === 'declined' ? reason : state)

export const RunState = ({ run }: { run: Pick<WorkflowRun, 'state' | 'reason'> }) => <StatusBadge tone={tones[shownState(run)] ?? 'stopped'} label={stateLabel(shownState(run))} code={shownState(run)} />
