// The channels that consume messages, and the backlogs of durable topics.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { Operation } from '../../api/request'
import type { Cluster } from '../../api/types'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Missing } from '../../shared/ui/Missing'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { ConsumerTable } from './ConsumerTable'
import { SubscriptionTable } from './SubscriptionTable'

const usePolled = <T,>(cluster: Cluster, key: string, read: Operation<Record<string, never>, T>) =>
  useQuery({ queryKey: ['c', cluster.id, key], queryFn: ({ signal }) => read(cluster.id, {}, { signal }), refetchInterval: 2_000 })

export default function Queues({ cluster }: { cluster: Cluster }) {
  const consumers = usePolled(cluster, 'consumers', api.listConsumers)
  const subscriptions = usePolled(cluster, 'subscriptions', api.listSubscriptions)
  return (
    <div className="page queues">
      <PageHeader title={t('place.queues')} help={t('queues.help')} />
      <Panel title={t('queues.consumers')} actions={<CopyCommand cluster={cluster} words={['consumers']} />}>
        <Shown of={consumers} isNew>
          {({ channels, coverage }) => (
            <>
              <Missing coverage={coverage} />
              {channels.length === 0 ? <p className="quiet">{t('queues.consumers.none')}</p> : <ConsumerTable cluster={cluster} list={channels} />}
            </>
          )}
        </Shown>
      </Panel>
      <Panel title={t('queues.topics')} actions={<CopyCommand cluster={cluster} words={['topics']} />}>
        <Shown of={subscriptions} isNew>
          {({ items }) => (items.length === 0 ? <p className="quiet">{t('queues.topics.none')}</p> : <SubscriptionTable cluster={cluster} list={items} />)}
        </Shown>
      </Panel>
    </div>
  )
}
