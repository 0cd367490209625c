// Calls of a job: by the clocks of its zone, and by the reader's own where these differ.
import type { Planned } from '../../api/types'
import { t } from '../../text'
import { WarningsOf } from '../ui/Cause'
import { In } from '../ui/time'
import './jobs.css'
import { moment, yours } from './when'
import { knowsZone, offsetAt, ownZone } from './zones'

export function NextCalls({ calls, zone, past = false }: { calls: readonly Planned[]; zone: string; past?: boolean }) {
  const known = knowsZone(zone)
  const other = !known || calls.some((call) => offsetAt(zone, Date.parse(call.planned)) !== offsetAt(ownZone(), Date.parse(call.planned)))
  return (
    <>
      <WarningsOf of={calls[0]} className="warn-text" />
      <ol className="next-calls" aria-label={past ? t('jobs.tab.runs') : t('jobs.next')}>
        {calls.map((call) => (
          <li key={call.planned + call.local} data-note={call.note ? true : undefined}>
            <span className="when">{known ? moment(call.planned, zone) : call.local}</span>
            <span className="quiet small">{other && t('jobs.yours', { at: known ? yours(call.planned, zone) : moment(call.planned) })}{other && !past && ' · '}{!past && <In at={call.planned} />}</span>
            {call.note && <span className="note">{call.note}</span>}
          </li>
        ))}
      </ol>
    </>
  )
}
