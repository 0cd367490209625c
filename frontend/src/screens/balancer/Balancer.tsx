// How requests are spread over the nodes: each node's part and why it gets less, the
// requests that run, and those that went wrong.
import { Button } from '@mantine/core'
import { useNodes } from '../../api/queries'
import { sees } from '../../api/role'
import type { Balancer, Cluster } from '../../api/types'
import { Drains, useActs } from '../../shared/nodes/Acts'
import { href, type Route } from '../../shared/router/router'
import { Missing } from '../../shared/ui/Missing'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { number, t } from '../../text'
import { Backends } from './Backends'
import { Policy } from './Policy'
import { useBalancer } from './queries'
import { Requests } from './Requests'

export default function BalancerScreen({ cluster, route }: { cluster: Cluster; route: Route }) {
  const balancer = useBalancer(cluster.id)
  const nodes = useNodes(cluster.id).data ?? []
  const { ask, dialog } = useActs(cluster, nodes)
  return (
    <div className="page full" style={{ overflowY: 'auto' }}>
      <PageHeader title={t('place.balancer')} help={t('balancer.help')} command={{ cluster, words: ['lb', 'show'] }}>
        <Button component="a" variant="default" href={href(['c', cluster.id, 'd', 'balancer'])}>{t('balancer.settings')}</Button>
      </PageHeader>
      {dialog}
      <Drains cluster={cluster} nodes={nodes} ask={ask} />
      <Policy cluster={cluster} />
      <Shown of={balancer}>
        {(data) => (
          <>
            <Missing coverage={data.coverage} />
            {data.nodes.length === 0 ? <Blank title={t('nodes.empty')} /> : <Backends cluster={cluster} list={data.nodes} nodes={nodes} ask={ask} />}
            <p className="small quiet note">{t('balancer.errors.help')} <a href={href(['c', cluster.id, 'statistics'])}>{t('balancer.errors.services')}</a></p>
            <Turned balancer={data} />
          </>
        )}
      </Shown>
      {sees(cluster, 'support') && <Requests cluster={cluster} route={route} />}
    </div>
  )
}

/** What no node has taken yet, and what none took. */
function Turned({ balancer: { queued, refused } }: { balancer: Balancer }) {
  const codes = Object.entries(refused).sort(([a], [b]) => (a < b ? -1 : 1))
  if (queued === 0 && codes.length === 0) return null
  return (
    <p className="small quiet note" role="status">
      {queued > 0 && <b className="warn-text">{t('balancer.queued', { n: queued })} </b>}
      {codes.length > 0 && t('balancer.refused', { list: codes.map(([code, n]) => `${code} ${number(n)}`).join(', ') })}
    </p>
  )
}
