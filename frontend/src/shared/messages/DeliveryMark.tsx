// What a target of an integration did with a record.
import type { ReactNode } from 'react'
import { optionalText } from '../../text'
import { StatusBadge, type Tone } from '../ui/Status'

const tones: Readonly<Record<string, Tone>> = {
  delivered: 'ok', queued: 'waiting', waiting: 'waiting', approval: 'waiting', rejected: 'critical', undelivered: 'critical', unknown: 'warning',
}

/** A state of a later release is shown as it is. */
export function DeliveryMark({ state }: { state: string }): ReactNode {
  return <StatusBadge tone={tones[state] ?? 'stopped'} label={optionalText(`businessKeys.delivery.${state}`) ?? state} code={state} />
}
