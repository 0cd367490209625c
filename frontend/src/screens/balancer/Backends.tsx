// Each node as one that gets requests.
import { Fragment } from 'react'
import { sees } from '../../api/role'
import type { Backend, Cluster, Node } from '../../api/types'
import { Acts, actsOf, type Wanted } from '../../shared/nodes/Acts'
import { nodePath } from '../../shared/nodes/node'
import { rotationOf, rotationText } from '../../shared/nodes/rotation'
import { href } from '../../shared/router/router'
import { ServerText, Summarized } from '../../shared/ui/Cause'
import { most, Rest } from '../../shared/ui/Rest'
import { StateBadge, StatusBadge } from '../../shared/ui/Status'
import { Ago, For } from '../../shared/ui/time'
import { millis, number, t } from '../../text'

interface Props {
  cluster: Cluster
  list: readonly Backend[]
  nodes: readonly Node[]
  ask: (wanted: Wanted) => void
}

export function Backends({ cluster, list, nodes, ask }: Props) {
  const acting = nodes.some((node) => actsOf(cluster, node).length > 0)
  return (
    <div className="backends" role="region" aria-label={t('column.nodes')} tabIndex={0}>
      <table className="plain">
        <thead>
          <tr>
            <th>{t('column.node')}</th>
            <th>{t('column.state')}</th>
            {acting && <th><span className="sr">{t('node.act')}</span></th>}
            <th className="right">{t('node.weight')}</th>
            <th className="right">{t('figure.inFlight')}</th>
            <th className="right">{t('column.rate')}</th>
            <th className="right" title={t('balancer.times.help')}><div className="whole">{t('balancer.latency')}</div><div className="whole">{t('balancer.times')}</div></th>
            <th className="right" title={t('balancer.errors.help')}>{t('balancer.errors')}</th>
            <th className="right" title={t('balancer.retried.help')}>{t('balancer.retried')}</th>
            <th className="right" title={t('balancer.ejected.help')}>{t('balancer.ejected')}</th>
            <th title={t('balancer.checked.help')}>{t('balancer.checked')}</th>
          </tr>
        </thead>
        <tbody>
          {list.slice(0, most).map((one) => (
            <Fragment key={one.name}>
              <Row cluster={cluster} of={one} node={nodes.find((node) => node.name === one.name)} acting={acting} ask={ask} />
              {one.why && !isIntended(one, nodes) && <tr className="reason"><td colSpan={acting ? 11 : 10} className="small warn-text">{one.state === 'up' ? <ServerText text={one.why} /> : <Summarized summary={t('summary.backend')} text={one.why} />}</td></tr>}
            </Fragment>
          ))}
        </tbody>
      </table>
      <Rest all={list.length} />
    </div>
  )
}

/** Whether an administrator has set the state, which then needs no explanation. */
const isIntended = ({ name, state }: Backend, nodes: readonly Node[]): boolean => nodes.some((node) => node.name === name && node.rotation === state)

function Row({ cluster, of, node, acting, ask }: { cluster: Cluster; of: Backend; node: Node | undefined; acting: boolean; ask: (wanted: Wanted) => void }) {
  return (
    <tr data-backend={of.name} data-state={of.state}>
      <td><a href={href(nodePath(cluster.id, of.name))}>{of.name}</a></td>
      <td className="whole">
        {of.state === 'up' || of.state === 'down' ? <StateBadge state={of.state} /> : <StatusBadge tone="paused" label={node?.rotation === of.state ? rotationOf(node) : rotationText(of.state)} />}
        <div className="small quiet"><For at={of.since} /></div>
      </td>
      {acting && <td>{node && <Acts cluster={cluster} node={node} ask={ask} />}</td>}
      <td className="right">{number(of.weight)}</td>
      <td className="right">{number(of.in_flight)}</td>
      <td className="right">{number(of.per_second, of.per_second < 10 ? 1 : 0)}</td>
      <td className="right whole">{[of.p50_ms, of.p95_ms, of.p99_ms].map(millis).join(' · ')}</td>
      <td className="right">{of.errors === 0 ? 0 : sees(cluster, 'support') ? <a className="bad-text" href={href(['c', cluster.id, 'balancer'], { tab: 'failed' })}>{number(of.errors)}</a> : <b className="bad-text">{number(of.errors)}</b>}</td>
      <td className="right">{number(of.retries)}</td>
      <td className="right">{of.ejections > 0 ? <b className="warn-text">{number(of.ejections)}</b> : 0}</td>
      <td className="whole">
        {of.checked_at ? <Ago at={of.checked_at} /> : '–'}
        {of.check_error ? <div className="small bad-text" title={of.check_error}>{t('status.unreachable')}</div> : of.checked_at && <div className="small quiet">{millis(of.check_ms ?? 0)} ms</div>}
      </td>
    </tr>
  )
}
