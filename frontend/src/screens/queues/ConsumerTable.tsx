// The state of each consuming channel, with the reason if it is not up.
import { Fragment } from 'react'
import { CauseCode, type ChannelStatus, type ChannelSummary, type Cluster } from '../../api/types'
import { transportLabel } from '../../shared/form/choices'
import { type SortedColumn, SortedTable } from '../../shared/list/SortedTable'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { most, Rest } from '../../shared/ui/Rest'
import { StateBadge, stateText } from '../../shared/ui/Status'
import { Ago, For } from '../../shared/ui/time'
import { number, t } from '../../text'

const columns = (): SortedColumn<ChannelSummary>[] => [
  { id: 'channel', title: t('messages.channel'), value: (one) => one.channel },
  { id: 'transport', title: t('queues.transport'), value: (one) => transportLabel(one.transport) },
  { id: 'state', title: t('column.state'), value: (one) => stateText(stateOf(one)) },
  { id: 'nodes', title: t('queues.nodes'), align: 'right', value: (one) => one.nodes.filter((node) => node.state === 'up').length },
  { id: 'processing', title: t('queues.processing'), align: 'right', value: (one) => one.in_flight },
  { id: 'waiting', title: t('queues.waiting'), help: t('queues.waiting.help'), align: 'right', value: (one) => one.waiting },
  { id: 'backlog', title: t('queues.backlog'), help: t('queues.backlog.help'), align: 'right', value: (one) => one.backlog?.messages },
  { id: 'last', title: t('queues.last'), value: (one) => (one.last_message ? Date.parse(one.last_message) : undefined) },
]

export function ConsumerTable({ cluster, list }: { cluster: Cluster; list: readonly ChannelSummary[] }) {
  const troubledFirst = [...list].sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up'))
  return (
    <div className="backends" role="region" aria-label={t('queues.consumers')} tabIndex={0}>
      <SortedTable rows={troubledFirst} columns={columns()}>
        {(sorted) => sorted.slice(0, most).map((one) => (
          <Fragment key={one.channel}>
            <tr>
              <td><a href={href(['c', cluster.id, 'd', 'channel', one.channel])}>{one.channel}</a></td>
              <td>{transportLabel(one.transport)}</td>
              <td className="whole"><StateBadge state={stateOf(one)} /> {one.since && <span className="small quiet"><For at={one.since} /></span>}</td>
              <td className="right" title={one.nodes.map((node) => `${node.node}: ${stateText(stateOf(node))}`).join('\n')}>{one.nodes.filter((node) => node.state === 'up').length} / {one.nodes.length}</td>
              <td className="right">{number(one.in_flight)}</td>
              <td className="right">{number(one.waiting)}</td>
              <td className="right">{one.backlog ? number(one.backlog.messages) : '–'}</td>
              <td className="whole">{one.last_message ? <Ago at={one.last_message} /> : '–'}</td>
            </tr>
            {one.reason && <tr className="reason"><td colSpan={8} className="small warn-text"><Explained cause={one.cause} text={one.reason} /></td></tr>}
          </Fragment>
        ))}
      </SortedTable>
      <Rest all={list.length} />
    </div>
  )
}

/** The API reports a throttled channel as paused. */
function stateOf({ state, cause }: ChannelStatus): string {
  return state === 'paused' && (cause?.code === CauseCode.Throttled || cause?.code === CauseCode.RateLimited) ? 'throttled' : state
}
