// Everything that happened to one business key, on all nodes and oldest first.
import { Button } from '@mantine/core'
import type { Cluster, Message, Span, Timeline } from '../../api/types'
import { transportLabel } from '../../shared/form/choices'
import { LifeCycleMark } from '../../shared/messages/LifeCycle'
import { failureText, OutcomeMark, titleOf } from '../../shared/messages/words'
import { keyAt, messagesAt, runAt, traceAt } from '../../shared/router/behind'
import { Missing } from '../../shared/ui/Missing'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { t, timeAs, took } from '../../text'
import { Deliveries, SimilarKeys } from './Deliveries'
import { Gone } from './Gone'
import { Keys } from './Keys'
import { useKeyTimeline } from './queries'
import { namesOf, Scope } from './Scope'
import { CallDetail } from './Timeline'

export function KeyTimeline({ cluster, value }: { cluster: Cluster; value: string }) {
  const timeline = useKeyTimeline(cluster, value)
  return (
    <div className="page">
      <PageHeader title={t('businessKeys.timeline', { key: value })} command={{ cluster, words: ['messages', 'timeline', value] }}>
        <Button variant="default" component="a" href={messagesAt(cluster.id, { search: value })}>{t('businessKeys.asText')}</Button>
        <Button variant="default" component="a" href={messagesAt(cluster.id, { key: value })}>{t('businessKeys.asList')}</Button>
      </PageHeader>
      <Shown of={timeline}>{(data) => <Steps cluster={cluster} timeline={data} />}</Shown>
    </div>
  )
}

function Steps({ cluster, timeline: { key, messages, calls, more, coverage, scope, deliveries } }: { cluster: Cluster; timeline: Timeline }) {
  const empty = messages.length === 0
  return (
    <>
      <Missing coverage={coverage} />
      <Gone coverage={coverage} />
      <SimilarKeys scope={scope} at={(other) => keyAt(cluster.id, other)} />
      <Deliveries cluster={cluster} of={deliveries} />
      {more && <div className="box warn small" role="status">{t('businessKeys.omitted')}</div>}
      {empty && scope.waiting && <Blank title={t('businessKeys.none.waiting')}><p className="quiet">{t('businessKeys.none.waiting.help', { names: namesOf(scope.waiting) })}</p></Blank>}
      {empty && !scope.waiting && <Blank title={t('businessKeys.none')}><p className="quiet">{t('businessKeys.none.help')}</p><a href={traceAt(cluster.id, key)}>{t('businessKeys.asCid')}</a></Blank>}
      {!empty && (
        <ol className="key-timeline" aria-label={t('place.messages')}>
          {messages.map((one) => <Step key={one.id} cluster={cluster} message={one} calls={calls.filter((call) => call.message === one.id)} />)}
        </ol>
      )}
      <Scope cluster={cluster} scope={scope} empty={empty} />
    </>
  )
}

function Step({ cluster, message, calls }: { cluster: Cluster; message: Message; calls: Span[] }) {
  const { at, attempt = 1, error } = message
  const isStep = message.run !== undefined && message.service !== message.workflow
  const facts = [message.resent && t('trace.resend'), message.corrected_by && `${t('correct.by')} ${message.corrected_by}`,
    attempt > 1 && t('trace.attempt', { n: attempt }), transportLabel(message.transport), message.service, message.node, took(message.took_ms)]
  return (
    <li>
      <time className="small" dateTime={at} title={at}>{timeAs(at, { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })}</time>
      <div>
        <a href={traceAt(cluster.id, message.cid, { message: message.id })}><strong>{isStep ? t('workflows.event.step', { name: message.service ?? '' }) : titleOf(message)}</strong></a>
        <div className="quiet small">{facts.filter(Boolean).join(' · ')}</div>
        <div className="small"><Keys cluster={cluster} message={message} /></div>
        {message.workflow && message.run && <div className="small"><a href={runAt(cluster.id, message.workflow, message.run)}>{t('workflows.open')}</a></div>}
        {error && <div className={'small ' + (message.resolved ? 'quiet' : 'bad-text')} title={error}>{failureText(message)}</div>}
        {calls.length > 0 && (
          <ul className="key-calls small">
            {calls.map((call) => (
              <li key={call.id}><span title={call.operation}>{call.name}</span> <CallDetail span={call} /> {call.error && <span className="bad-text" title={call.error}>{failureText(call)}</span>}</li>
            ))}
          </ul>
        )}
      </div>
      <div><OutcomeMark outcome={message.outcome} status={message.status} records={message.records} undelivered={message.undelivered} /> {message.outcome !== 'done' && !message.batch && <div><LifeCycleMark message={message} /></div>}</div>
    </li>
  )
}
