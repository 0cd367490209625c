import type { ReactNode } from 'react'
import { optionalText } from '../../text'
import { StatusBadge, type Tone } from '../ui/Status'

const tones: Readonly<Record<string, Tone>> = { active: 'ok', done: 'ok', running: 'running', paused: 'paused', blocked: 'critical', failed: 'critical', interrupted: 'warning' }

/** The state of an integration or of a run. */
export function Mark({ state }: { state: string }): ReactNode {
  return <StatusBadge tone={tones[state] ?? 'stopped'} label={optionalText(`integrations.state.${state}`) ?? state} />
}
