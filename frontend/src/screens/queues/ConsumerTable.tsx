// The state of each consuming channel, with the reason if it is not up.
import { Fragment } from 'react'
import { CauseCode, type ChannelStatus, type ChannelSummary, type Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { most, Rest } from '../../shared/ui/Rest'
import { StateBadge, stateText } from '../../shared/ui/Status'
import { Ago, For } from '../../shared/ui/time'
import { number, t } from '../../text'

export function ConsumerTable({ cluster, list }: { cluster: Cluster; list: readonly ChannelSummary[] }) {
  const troubledFirst = [...list].sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up'))
  return (
    <div className="backends" role="region" aria-label={t('queues.consumers')} tabIndex={0}>
      <table className="plain">
        <thead>
          <tr>
            <th>{t('messages.channel')}</th>
            <th>{t('queues.transport')}</th>
            <th>{t('column.state')}</th>
            <th className="right">{t('queues.nodes')}</th>
            <th className="right">{t('queues.processing')}</th>
            <th className="right" title={t('queues.waiting.help')}>{t('queues.waiting')}</th>
            <th className="right" title={t('queues.backlog.help')}>{t('queues.backlog')}</th>
            <th>{t('queues.last')}</th>
          </tr>
        </thead>
        <tbody>
          {troubledFirst.slice(0, most).map((one) => (
            <Fragment key={one.channel}>
              <tr>
                <td><a href={href(['c', cluster.id, 'd', 'channel', one.channel])}>{one.channel}</a></td>
                <td>{one.transport}</td>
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
        </tbody>
      </table>
      <Rest all={list.length} />
    </div>
  )
}

/** The API reports a throttled channel as paused. */
function stateOf({ state, cause }: ChannelStatus): string {
  return state === 'paused' && (cause?.code === CauseCode.Throttled || cause?.code === CauseCode.RateLimited) ? 'throttled' : state
}
