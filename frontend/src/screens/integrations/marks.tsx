// What the list and the detail page both show of an integration.
import type { ReactNode } from 'react'
import type { IntegrationCounts, IntegrationEndpoint } from '../../api/types'
import { StatusBadge, type Tone } from '../../shared/ui/Status'
import { number, optionalText, t } from '../../text'

export const countNames = ['read', 'written', 'skipped', 'rejected'] as const

const tones: Readonly<Record<string, Tone>> = { active: 'ok', done: 'ok', running: 'running', paused: 'paused', blocked: 'critical', failed: 'critical', interrupted: 'warning' }

/** The state of an integration or of a run. */
export function Mark({ state }: { state: string }): ReactNode {
  return <StatusBadge tone={tones[state] ?? 'stopped'} label={optionalText(`integrations.state.${state}`) ?? state} />
}

export const typeText = ({ type }: IntegrationEndpoint): string => optionalText(`integrations.type.${type}`) ?? type.toUpperCase()

export function CountHeads(): ReactNode {
  return countNames.map((name) => <th key={name} className="right">{t(`integrations.${name}`)}</th>)
}

export function CountCells({ of }: { of: IntegrationCounts | undefined }): ReactNode {
  return countNames.map((name) => <td key={name} className="right integration-nowrap">{of ? number(of[name]) : '–'}</td>)
}
