// The side panel: numbers, links and neighbors of an element or edge.
import { ActionIcon, Button } from '@mantine/core'
import { X } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { may, sees } from '../../api/role'
import type { Cluster } from '../../api/types'
import { FindingList } from '../../shared/health/FindingList'
import { ObjectHealth } from '../../shared/health/HealthMark'
import { failedAt, type MessageFilter, messagesAt, runsAt, sourceAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { StatusBadge } from '../../shared/ui/Status'
import { Ago } from '../../shared/ui/time'
import { number, optionalText, t } from '../../text'
import { edgeTitle, kindText, messagesOf, messagesOn, pageOf, rateText, stateText, trafficText } from './describe'
import { byTraffic, type Edge, type Element } from './graph'
import { ElementIcon } from './Shapes'

export const panelWidth = 300
const pageSize = 10

interface Props<T> {
  cluster: Cluster
  subject: T
  minutes: number
  onChoose: (id: string) => void
}

export function Details({ onClose, subject, ...props }: Props<Element | Edge> & { onClose: () => void }) {
  const panel = useRef<HTMLElement>(null)
  useEffect(() => panel.current?.focus({ preventScroll: true }), [])
  const isEdge = 'source' in subject
  return (
    <aside className="flow-panel" ref={panel} tabIndex={-1} style={{ width: panelWidth }} aria-label={t('flow.details')}>
      <header>
        <div className="grow">
          <h2>{isEdge ? edgeTitle(subject) : subject.name}</h2>
          <div className="small quiet">{isEdge ? optionalText(`flow.origin.${subject.origin}`) : [kindText(subject), subject.type, subject.detail].filter(Boolean).join(' · ')}</div>
        </div>
        <ActionIcon variant="subtle" color="gray" aria-label={t('action.close')} onClick={onClose}><X size={14} aria-hidden /></ActionIcon>
      </header>
      {isEdge ? <EdgeDetails subject={subject} {...props} /> : <ElementDetails subject={subject} {...props} />}
    </aside>
  )
}

function ElementDetails({ cluster, subject: element, minutes, onChoose }: Props<Element>) {
  const { kind, name, findings } = element
  const state = stateText(element)
  const creatable = element.undefined && kind !== 'service' && may(cluster, 'developer')
  const preset = kind === 'topic' ? { name, spec: { transport: 'topic', topic: { name } } } : { name, spec: {} }
  return (
    <>
      {state && <p>{element.undefined ? <StatusBadge tone="warning" label={state} /> : <span className="badge">{state}</span>}</p>}
      {findings.length > 0 ? <FindingList cluster={cluster} findings={findings} compact /> : !state && !element.failed && <p><ObjectHealth findings={findings} /></p>}
      <Traffic cluster={cluster} of={element} filter={messagesOf(element)} minutes={minutes} />
      <div className="flow-links">
        {creatable && <Button component="a" href={href(['c', cluster.id, 'new', kind === 'topic' ? 'channel' : kind], { preset: JSON.stringify(preset) })}>{t(kind === 'topic' ? 'flow.subscribe' : 'flow.create')}</Button>}
        {element.workflow && sees(cluster, 'support') && <Button component="a" href={runsAt(cluster.id, { workflow: name })}>{t('workflows.showRuns')}</Button>}
        {!element.undefined && <Button component="a" variant="default" href={pageOf(cluster.id, element)}>{t('flow.open')}</Button>}
        <Messages cluster={cluster} filter={messagesOf(element)} />
        <Button component="a" variant="default" href={href(['c', cluster.id, 'flow'], { focus: `${kind}/${name}` })} onClick={() => onChoose('')}>{t('flow.focus')}</Button>
      </div>
      <Neighbors title={t('flow.upstream')} edges={element.incoming} end="source" onChoose={onChoose} />
      <Neighbors title={t('flow.downstream')} edges={element.outgoing} end="target" onChoose={onChoose} />
      {element.dynamic && <p className="small quiet">{t('flow.dynamic')}</p>}
    </>
  )
}

function EdgeDetails({ cluster, subject: edge, minutes, onChoose }: Props<Edge>) {
  const place = edge.file && `${edge.file}:${edge.line ?? 1}`
  return (
    <>
      <Traffic cluster={cluster} of={edge} filter={messagesOn(edge)} minutes={minutes} />
      <div className="flow-links">
        <Messages cluster={cluster} filter={messagesOn(edge)} />
        {place && <a className="mono small cut" href={sourceAt(cluster.id, edge.source.name, place)}>{place}</a>}
      </div>
      <h3>{t('flow.from')}</h3>
      <ul><li><Name element={edge.source} onChoose={onChoose} /></li></ul>
      <h3>{t('flow.to')}</h3>
      <ul><li><Name element={edge.target} onChoose={onChoose} /></li></ul>
    </>
  )
}

const Messages = ({ cluster, filter }: { cluster: Cluster; filter: MessageFilter }) =>
  sees(cluster, 'support') && <Button component="a" variant="default" href={messagesAt(cluster.id, filter)}>{t('flow.messages')}</Button>

function Traffic({ cluster, of, filter, minutes }: { cluster: Cluster; of: Element | Edge; filter: MessageFilter; minutes: number }) {
  const failed = number(of.failed ?? 0)
  return (
    <dl className="facts">
      <dt>{t('flow.rate')}</dt><dd>{rateText(of)}</dd>
      <dt>{t('flow.calls', { minutes })}</dt><dd>{number(of.count ?? 0)}</dd>
      <dt>{t('flow.failed')}</dt><dd>{of.failed && sees(cluster, 'support') ? <a className="flow-failed" href={failedAt(cluster.id, filter)}>{failed}</a> : failed}</dd>
      <dt>{t('flow.rejected')}</dt><dd>{number(of.refused ?? 0)}</dd>
      {'backlog' in of && <><dt>{t('flow.backlog')}</dt><dd><a href={href(['c', cluster.id, 'queues'])}>{number(of.backlog ?? 0)}</a></dd></>}
      <dt>{t('flow.lastCall')}</dt><dd>{of.last_call ? <Ago at={of.last_call} /> : '–'}</dd>
    </dl>
  )
}

const Name = ({ element, onChoose }: { element: Element; onChoose: (id: string) => void }) => (
  <button type="button" className="link flow-neighbor" title={`${kindText(element)} ${element.name}`} onClick={() => onChoose(element.id)}>
    <ElementIcon element={element} /><span className="cut">{element.name}</span>
  </button>
)

function Neighbors({ title, edges, end, onChoose }: { title: string; edges: readonly Edge[]; end: 'source' | 'target'; onChoose: (id: string) => void }) {
  const [limit, setLimit] = useState(pageSize)
  // Rows keep the order that they had when the panel opened.
  const [ranks] = useState(() => new Map([...edges].sort(byTraffic).map((edge, i) => [edge.id, i])))
  if (edges.length === 0) return null
  const rank = (edge: Edge) => ranks.get(edge.id) ?? ranks.size
  return (
    <>
      <h3>{title}</h3>
      <ul>
        {[...edges].sort((a, b) => rank(a) - rank(b)).slice(0, limit).map((edge) => (
          <li key={edge.id}>
            <Name element={edge[end]} onChoose={onChoose} />
            <button type="button" className={edge.failed ? 'link flow-failed' : 'link'} aria-label={`${edgeTitle(edge)}: ${trafficText(edge)}`} onClick={() => onChoose(edge.id)}>{trafficText(edge)}</button>
          </li>
        ))}
        {edges.length > limit && <li><button type="button" className="link" onClick={() => setLimit(5 * limit)}>{t('flow.moreEdges', { n: edges.length - limit })}</button></li>}
      </ul>
    </>
  )
}
