// A run's events, oldest first, followed by the steps that have no outcome yet.
import { Ban, Check, CircleHelp, Clock, Dot, Flag, type LucideIcon, Mail, Play, RotateCw, Undo2, X } from 'lucide-react'
import { createElement, memo } from 'react'
import { writeJSON } from '../../api/json'
import type { Cluster, WorkflowEvent, WorkflowRunDetail } from '../../api/types'
import { runAt, traceAt } from '../../shared/router/behind'
import { Original } from '../../shared/ui/Cause'
import { currentLanguage, fill, optionalText, t, time, timeAs, took } from '../../text'
import { needsDecision } from '../../shared/workflows/actions'
import { spaced } from '../../shared/workflows/labels'
import { RunError } from './RunError'

const icons: Readonly<Record<string, LucideIcon>> = {
  start: Play, restart: RotateCw, step: Check, undo: Undo2, sleep: Clock, wait: Clock, signal: Mail, fail: X, cancel: Ban, retry: RotateCw, resume: Play, done: Flag,
  rerun: RotateCw, close: Ban, extend: Clock, child: Play, child_end: Check,
}

export function Timeline({ cluster, run }: { cluster: Cluster; run: WorkflowRunDetail }) {
  return (
    <ol className="run-timeline" aria-label={t('workflows.timeline')}>
      {[...run.events, ...run.pending ?? []].map((event, i) => <Entry key={i} cluster={cluster.id} event={event} />)}
    </ol>
  )
}

function titleOf({ kind, name = '', signal, due }: WorkflowEvent): string {
  if (kind === 'wait') return signal ? t('workflows.event.wait', { name: signal }) : t('workflows.event.timeout', { name: spaced(name) })
  if (kind === 'extend' && due) return t('workflows.event.extend', { time: time(due) })
  return fill(optionalText(`workflows.event.${kind}`) ?? kind, { name: kind === 'migrate' || kind === 'rerun' ? name.slice(0, 12) : name }, currentLanguage())
}

const isCall = ({ kind }: WorkflowEvent): boolean => kind === 'step' || kind === 'undo'

function markOf(event: WorkflowEvent): { icon: LucideIcon; tone?: string } {
  const { kind, status, error } = event
  if (needsDecision(event)) return { icon: status === 'unknown' ? CircleHelp : X, tone: 'critical' }
  if (status) return { icon: Clock, tone: 'accent' }
  if (error && kind !== 'cancel' && kind !== 'close' && kind !== 'retry') return { icon: X, tone: 'critical' }
  return { icon: icons[kind] ?? Dot, ...((kind === 'step' || kind === 'done') && { tone: 'ok' }) }
}

const Entry = memo(function Entry({ cluster, event }: { cluster: string; event: WorkflowEvent }) {
  const { at, began, status, attempts = 0, by, cid, key, error } = event
  const { icon, tone } = markOf(event)
  const when = at ?? began
  const facts = [event.service, attempts > 1 && t('workflows.attempts', { n: attempts }), at && began && took(Math.max(0, Date.parse(at) - Date.parse(began))), event.node].filter(Boolean)
  return (
    <li>
      <time className="small quiet" dateTime={when} title={when && time(when)}>{when && timeAs(when, { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit' })}</time>
      <span className="badge run-mark" data-tone={tone}>{createElement(icon, { size: 13, 'aria-hidden': true })}</span>
      <div>
        <div className="row wrap">
          <strong>{titleOf(event)}</strong>
          {by && event.kind !== 'wait' && <span>{t(isCall(event) ? 'workflows.settledBy' : 'messages.by', { name: by })}</span>}
          {status && <span className="badge" data-tone={tone}>{optionalText(`workflows.status.${status}`) ?? status}</span>}
          <span className="quiet small">{facts.join(' · ')}</span>
          {event.run && <a className="small push" href={runAt(cluster, event.service ?? '', event.run)}>{t('workflows.open')}</a>}
          {cid && <a className="small push" href={traceAt(cluster, cid)}>{t('workflows.message')}</a>}
        </div>
        {key && isCall(event) && <div className="small"><Original text={`${t('workflows.key')} ${key}`} /></div>}
        {event.ask && <div className="run-ask">{event.ask}</div>}
        {error && <div className={tone === 'critical' ? 'bad-text' : 'quiet'}><RunError of={error} /></div>}
        <div className="run-values">
          <Value label={t(event.kind === 'signal' ? 'workflows.data' : 'trace.input')} value={event.input} />
          <Value label={t('workflows.result')} value={event.result} />
          <Value label={t('invoke.details')} value={error?.details} />
        </div>
      </div>
    </li>
  )
})

const oneLine = 80

/** A JSON value; nothing if it is absent or null. */
export function Value({ label, value }: { label: string; value: unknown }) {
  if (value === undefined || value === null) return null
  const text = writeJSON(value, 2)
  const compact = text.replace(/\n */g, ' ')
  return <div className="run-value"><div className="quiet small">{label}</div><pre className="yaml" tabIndex={0} aria-label={label}>{compact.length > oneLine ? text : compact}</pre></div>
}
