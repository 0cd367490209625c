// Puts what the node reports into the terms of the builder.
import type { IntegrationEndpoint } from '../../api/types'
import { scheduleText } from '../../shared/jobs/words'

/** An endpoint's detail, with a common schedule in words. */
export function detailText({ type, detail }: IntegrationEndpoint): string | undefined {
  return (type === 'schedule' ? scheduleText(detail) : undefined) ?? detail
}
