// One node on one card of the picture.
import { severityOf } from '../../api/findings'
import type { Finding, Node } from '../../api/types'
import { Ago, For } from '../../shared/ui/time'
import { type Key, number, t } from '../../text'
import { NodeStatus } from './NodeStatus'
import { Gauges } from './Resources'
import { rolesText } from './words'

export interface Card {
  node: Node
  to: string
  /** Revisions behind the newest. */
  lag: number
  /** It tells of itself now; else the figures are the last known ones. */
  known: boolean
  /** Its version is not the one that most run. */
  odd: boolean
  /** Of a rolling restart that goes on; empty: it has no part in one. */
  step: string
  findings: readonly Finding[]
}

/** A card; seen from far it has few words, large ones. */
export function NodeCard({ card, far }: { card: Card; far: boolean }) {
  const { node, to, known, findings } = card
  return (
    <a className={far ? 'node-card far' : 'node-card'} href={to} data-node={node.name} data-state={node.state} data-health={severityOf(findings)} data-rotation={node.rotation} data-stale={!known || undefined}>
      {far ? <Summary card={card} /> : <Details card={card} />}
    </a>
  )
}

function Summary({ card: { node, lag, known, odd, step, findings } }: { card: Card }) {
  const notes = [
    step !== '' && t(`step.${step}` as Key),
    known && lag > 0 && t('node.behind', { n: lag }), node.problems > 0 && t('node.faults', { n: node.problems }), odd && `${node.version} ≠`, node.leader && t('overview.leader'),
  ].filter(Boolean)
  return (
    <>
      <strong className="cut">{node.name}</strong>
      <span className="row cut"><NodeStatus node={node} findings={findings} /> <span className="quiet cut"><For at={node.since} /></span></span>
      {node.resources && <span className="quiet cut">{t('node.load', { cpu: number(node.resources.cpu_percent), rate: number(node.resources.requests_per_second) })}</span>}
      <b className="behind cut">{notes.join(' · ')}</b>
    </>
  )
}

function Details({ card: { node, lag, known, odd, step, findings } }: { card: Card }) {
  return (
    <>
      <span className="row">
        <strong className="grow cut">{node.name}</strong>
        {node.local && <span className="tag" title={t('node.local.help')}>{t('node.local')}</span>}
        {node.leader && <span className="tag mark">{t('overview.leader')}</span>}
      </span>
      <span className="row cut">
        <NodeStatus node={node} findings={findings} /> <span className="quiet grow cut"><For at={node.since} /></span>
      </span>
      {node.resources && <Gauges resources={node.resources} />}
      <span className="cut">
        {step !== '' && <><b>{t(`step.${step}` as Key)}</b> · </>}
        {known
          ? <>{t('node.running', { n: node.in_flight })} · {lag > 0 ? <b className="behind">{t('node.behind', { n: lag })}</b> : t('node.at', { revision: number(node.revision) })}</>
          : <span className="quiet">{t('node.heard')} <Ago at={node.heard} /></span>}
        {node.problems > 0 && <b className="faults"> · {t('node.faults', { n: node.problems })}</b>}
      </span>
      <span className="row quiet">
        <span className="grow node-roles">{rolesText(node.roles)}</span>
        <span className={odd ? 'odd cut' : 'cut'} title={odd ? t('node.odd') : node.version}>{node.version || '?'}{odd && ' ≠'}</span>
      </span>
    </>
  )
}
