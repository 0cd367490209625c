import type { ReactNode } from 'react'
import type { IntegrationSummary } from '../../api/types'
import { optionalText } from '../../text'
import { StatusBadge, type Tone } from '../ui/Status'

const tones: Readonly<Record<string, Tone>> = { active: 'ok', done: 'ok', running: 'running', paused: 'paused', blocked: 'critical', failed: 'critical', interrupted: 'warning' }

/** The state of an integration or of a run. */
export function Mark({ state }: { state: string }): ReactNode {
  return <StatusBadge tone={tones[state] ?? 'stopped'} label={optionalText(`integrations.state.${state}`) ?? state} />
}

type Condition = Pick<IntegrationSummary, 'state' | 'missing' | 'failed' | 'unresolved' | 'model_error'>

/** The state of an integration. An active one is healthy only if none of its input awaits a person. */
export function IntegrationMark({ of }: { of: Condition }): ReactNode {
  if (of.state !== 'active') return <Mark state={of.state} />
  if (of.missing || of.failed) return <StatusBadge tone="critical" />
  return of.unresolved > 0 || of.model_error ? <StatusBadge tone="warning" /> : <Mark state={of.state} />
}
