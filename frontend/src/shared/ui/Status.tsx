// The only way to show a status: a shape, a color and a word.
import { CircleCheck, CircleHelp, CircleMinus, CirclePause, CirclePlay, Clock, OctagonAlert, TriangleAlert, Unplug } from 'lucide-react'
import type { ReactNode } from 'react'
import { type Key, t } from '../../text'

const icons = {
  ok: CircleCheck, warning: TriangleAlert, critical: OctagonAlert, unreachable: Unplug, paused: CirclePause, stopped: CircleMinus,
  running: CirclePlay, waiting: Clock, unknown: CircleHelp,
}

/** Each tone has a default word: Healthy, Warning, Critical, Unreachable, Paused, Stopped, Running, Waiting or Unknown. */
export type Tone = keyof typeof icons

interface StatusProps {
  tone: Tone
  /** Replaces the tone's word where a more specific one exists, such as "Failed". */
  label?: ReactNode
  title?: string | undefined
  /** Only screen readers get the word. */
  iconOnly?: boolean
  /** The label is a sentence, which may span several lines. */
  wrap?: boolean
  /** The server's own name for the state, for tests. */
  code?: string
}

export const toneText = (tone: Tone): string => t(`status.${tone}`)

export function StatusBadge({ tone, label, title, iconOnly = false, wrap = false, code }: StatusProps): ReactNode {
  const Icon = icons[tone]
  const visible = wrap ? undefined : 'cut'
  return (
    <span className="status-badge" data-state={tone} data-code={code} title={title}>
      <Icon size={14} aria-hidden />
      <span className={iconOnly ? 'sr' : visible}>{label ?? toneText(tone)}</span>
    </span>
  )
}

/** The tone of a finding's or an alert's severity. One from a later release is a warning. */
export const severityTone = (severity: string): Tone => (severity === 'ok' || severity === 'critical' ? severity : 'warning')

const states: Readonly<Record<string, readonly [Tone, Key?]>> = {
  ok: ['ok'], up: ['ok'], warning: ['warning'], degraded: ['warning'], critical: ['critical'], down: ['unreachable'], paused: ['paused'], stopped: ['stopped'],
  behind: ['warning', 'state.behind'], joining: ['waiting', 'state.joining'], 'read-only': ['warning', 'state.readOnly'], signedOut: ['unknown', 'state.signedOut'],
  standby: ['waiting', 'state.standby'], throttled: ['warning', 'state.throttled'], unsupported: ['warning', 'state.unsupported'],
}

export const stateTone = (state: string): Tone => states[state]?.[0] ?? 'unknown'

/** The word for a state that the server reports for a cluster, node, connection, consumer or database. */
export function stateText(state: string): string {
  const key = states[state]?.[1]
  return key ? t(key) : toneText(stateTone(state))
}

/** The badge for such a state. */
export function StateBadge({ state }: { state: string }): ReactNode {
  return <StatusBadge tone={stateTone(state)} label={stateText(state)} code={state} />
}
