// The demo's checklist. The cluster's state shows which steps are done.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { Circle, CircleCheck } from 'lucide-react'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { todoAt } from '../router/behind'
import { href } from '../router/router'
import { Panel } from '../ui/Panel'
import './demo.css'

const orders = 'demo.orders.create'
const stock = 'demo-stock'
const purchases = 'demo.purchases.approve'

/** A step whose state cannot be read counts as open. */
const useProgress = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'demo-progress'], staleTime: 0,
    queryFn: async ({ signal }) => {
      const [latest, logged, integrations, run] = await Promise.all([
        api.lastMessages(cluster, {}, { signal }).catch(() => undefined),
        api.listMessages(cluster, { channel: orders, limit: 1 }, { signal }).catch(() => undefined), // unlike the times, the log survives a restart
        api.listIntegrations(cluster, {}, { signal }).catch(() => undefined),
        api.showWorkflowRun(cluster, { workflow: purchases, id: 'PR-1001', content: false }, { signal }).catch(() => undefined),
      ])
      return {
        order: latest?.channels[orders] !== undefined || (logged?.items.length ?? 0) > 0,
        stock: integrations?.items.some(({ name, last }) => name === stock && last !== undefined),
        approve: run !== undefined && ['done', 'failed', 'cancelled'].includes(run.state),
        build: integrations?.items.some(({ name }) => name !== stock),
      }
    },
  })

export default function Steps({ cluster, services, onHide }: { cluster: Cluster; services: string[]; onHide: () => void }): ReactNode {
  const done = useProgress(cluster.id).data
  const steps = [
    { id: 'order', offered: services.includes('orders.create'), to: href(['c', cluster.id, 'd', 'channel', orders]) },
    { id: 'stock', offered: services.includes('demo.stock.load'), to: href(['c', cluster.id, 'integrations', stock]) },
    { id: 'approve', offered: services.includes(purchases), to: todoAt(cluster.id) },
    { id: 'build', offered: may(cluster, 'developer'), to: href(['c', cluster.id, 'guide']) },
  ] as const
  return (
    <Panel title={t('checklist.title')} className="demo-checklist" actions={<Button variant="subtle" color="gray" onClick={onHide}>{t('checklist.hide')}</Button>}>
      <p className="quiet">{t('checklist.about')}</p>
      <ol>
        {steps.filter(({ offered }) => offered).map(({ id, to }) => (
          <li key={id}>
            {done?.[id] ? <CircleCheck size={16} role="img" aria-label={t('checklist.done')} /> : <Circle size={16} aria-hidden />}
            <span><a href={to}>{t(`checklist.${id}`)}</a> <span className="quiet">{t(`checklist.${id}.help`)}</span></span>
          </li>
        ))}
      </ol>
    </Panel>
  )
}
