// What an integration's runs reveal about resending an older input.
import type { IntegrationRun, Message } from '../../api/types'
import { t } from '../../text'

/** A failed correction gives the run another correlation ID. */
export const runOf = (input: Message, runs: IntegrationRun[]): IntegrationRun | undefined =>
  runs.find((run) => run.cid === input.cid)
  ?? runs.find((run) => run.state === 'failed' && run.file !== undefined && run.file === input.source?.split('/')[0] && Date.parse(run.started) <= Date.parse(input.at) + startDelay)

/** The longest expected time between a message's arrival and the start of its run, in milliseconds. */
const startDelay = 1000

export function resendNotes(input: Message, runs: IntegrationRun[]): string[] {
  const own = runOf(input, runs)
  return own?.counts.written ? [t('integrations.inputs.delivered', { n: own.counts.written })] : []
}

/** What the targets have of a failed input, unless `resendNotes` counts that. */
export function deliveryNote(input: Message, runs: IntegrationRun[]): string | undefined {
  const own = runOf(input, runs)
  if (own?.counts.written) return undefined
  return t(own?.untouched ? 'integrations.inputs.untouched' : 'integrations.inputs.maybeDelivered')
}
