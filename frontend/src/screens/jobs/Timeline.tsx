// The next calls of the jobs that come soonest, on one line of time.
import { Button } from '@mantine/core'
import { useState } from 'react'
import type { Cluster, Job, Planned } from '../../api/types'
import { hourOf, moment } from '../../shared/jobs/when'
import { ownZone } from '../../shared/jobs/zones'
import { href, replace, type Route } from '../../shared/router/router'
import { In, useNow } from '../../shared/ui/time'
import { number, t, timeAs, took } from '../../text'
import { changesOf, type Mark, marksOf, type Stretch, ticksOf } from './lanes'
import { useNextOf } from './queries'
import { JobMark } from './words'

const hour = 3_600_000
/** How many hours can be shown. */
const spans = [1, 6, 24, 168] as const
/** Calls that are read of each job; where there are more, the line says so. */
const most = 150
const few = 10
const many = 60

export function Timeline({ cluster, route, jobs }: { cluster: Cluster; route: Route; jobs: readonly Job[] }) {
  const [all, setAll] = useState(false)
  const span = spans.find((one) => String(one) === route.query.hours) ?? 24
  const from = Math.floor(useNow() / 60_000) * 60_000
  const within = { from, to: from + span * hour }
  const coming = jobs.filter((job) => job.next && Date.parse(job.next) <= within.to).sort((a, b) => Date.parse(a.next ?? '') - Date.parse(b.next ?? ''))
  const shown = coming.slice(0, all ? many : few)
  const calls = useNextOf(cluster, shown.map((job) => job.job).sort(), most)
  return (
    <section aria-labelledby="timeline">
      <div className="row wrap timeline-head">
        <h2 id="timeline" className="grow">{t('jobs.timeline')}</h2>
        <div className="chips" role="group" aria-label={t('jobs.timeline.span')}>
          {spans.map((one) => (
            <button key={one} type="button" className="chip" aria-pressed={one === span} onClick={() => replace(href(['c', cluster.id, 'jobs'], { ...route.query, hours: one === 24 ? undefined : String(one) }))}>
              {one < 168 ? t('time.hours', { n: one }) : t('time.days', { n: one / 24 })}
            </button>
          ))}
        </div>
      </div>
      {coming.length === 0
        ? <p className="quiet">{t('jobs.timeline.none')}</p>
        : <Lines cluster={cluster} jobs={shown} calls={calls.data} within={within} />}
      {coming.length > few && <p className="small"><Button variant="subtle" onClick={() => setAll(!all)}>{all ? t('jobs.timeline.fewer') : t('jobs.timeline.all', { n: Math.min(coming.length, many) })}</Button></p>}
    </section>
  )
}

const at = (part: number) => `${(100 * part).toFixed(2)}%`

function Lines({ cluster, jobs, calls, within }: { cluster: Cluster; jobs: readonly Job[]; calls: ReadonlyMap<string, Planned[]> | undefined; within: Stretch }) {
  const changes = changesOf([ownZone(), ...jobs.map((job) => job.zone)], within)
  return (
    <>
      <div className="timeline">
        <div className="ruler" aria-hidden>
          {ticksOf(within).map((tick) => <span key={tick.time} style={{ left: at(tick.at) }} data-day={tick.day || undefined}>{tick.day ? timeAs(tick.time, { weekday: 'short' }) : hourOf(tick.time)}</span>)}
        </div>
        <ul>
          {jobs.map((job) => <Line key={job.job} cluster={cluster} job={job} calls={calls?.get(job.job)} within={within} />)}
        </ul>
        {changes.map((change) => (
          <div key={change.at + change.by} className="clock-change" aria-hidden style={{ '--at': change.place } as React.CSSProperties}><span>{change.by > 0 ? '+' : '−'}{took(Math.abs(change.by))}</span></div>
        ))}
      </div>
      <p className="timeline-legend small quiet">{t('jobs.timeline.hatched', { n: most })}</p>
      {changes.map((change) => (
        <p key={change.at + change.by} className="small clock-text">
          {t(change.by > 0 ? 'jobs.clocks.forward' : 'jobs.clocks.back', { by: took(Math.abs(change.by)), zones: change.zones.slice(0, 3).join(', '), at: moment(change.at) })}
        </p>
      ))}
    </>
  )
}

function Line({ cluster, job, calls = [], within }: { cluster: Cluster; job: Job; calls: Planned[] | undefined; within: Stretch }) {
  const marks = marksOf(calls, within)
  const last = marks.at(-1)
  const cut = last && calls.length >= most && Date.parse(calls.at(-1)?.planned ?? '') < within.to
  return (
    <li>
      <span className="name cut"><a href={href(['c', cluster.id, 'jobs', job.job])} title={job.job}>{job.job}</a></span>
      <span className="soon small quiet">{job.state === 'running' ? <JobMark job={job} /> : job.next && <In at={job.next} />}</span>
      <span className="lane">
        {marks.map((mark) => (
          <span key={mark.start} className="call" data-many={mark.calls.length > 1 || undefined} data-note={mark.noted || undefined} style={{ left: at(mark.start), width: at(mark.end - mark.start) }} title={titleOf(mark)} />
        ))}
        {cut && <span className="further" style={{ left: at(last.end) }} title={t('jobs.timeline.further', { n: most })} />}
      </span>
    </li>
  )
}

function titleOf({ calls }: Mark): string {
  const [first, last] = [calls[0], calls.at(-1)]
  if (!first || !last) return ''
  const notes = calls.flatMap((call) => (call.note ? [`${call.local}: ${call.note}`] : [])).slice(0, 3)
  const what = calls.length === 1 ? moment(first.planned) : t('jobs.timeline.many', { n: number(calls.length), from: moment(first.planned), to: moment(last.planned) })
  return [what, ...notes].join('\n')
}
