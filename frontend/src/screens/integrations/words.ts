// Puts what the node reports into the terms of the builder.
import type { IntegrationEndpoint } from '../../api/types'
import { choiceOf } from '../../shared/jobs/rules'
import { t, timeAs } from '../../text'

/** An endpoint's detail, with a common schedule in words. */
export function detailText({ type, detail }: IntegrationEndpoint): string | undefined {
  const choice = type === 'schedule' && choiceOf({ cron: detail, interval: detail?.replace('every ', '') })
  if (!choice) return detail
  const { way, time, day, n } = choice
  if (way === 'minutes' || way === 'hours') return t(`integrations.every.${way}`, { n })
  // The 3rd of January 2027 is a Sunday.
  const weekday = way === 'week' ? ` ${timeAs(Date.UTC(2027, 0, 3 + day, 12), { weekday: 'long', timeZone: 'UTC' })}` : ''
  return `${t(`jobs.way.${way}`)}${weekday}${way === 'day' || way === 'weekday' ? '' : ','} ${time}`
}
