import { useConnections } from '../../api/queries'
import type { Cluster, Connection } from '../../api/types'
import { t } from '../../text'
import { causeText } from '../ui/Cause'
import { StateBadge } from '../ui/Status'
import { Ago, For } from '../ui/time'

/** Whether the remote system responds, and since when. */
export function ConnectionState({ cluster, name }: { cluster: Cluster; name: string }) {
  const connection = useConnections(cluster.id).data?.find((one) => one.name === name)
  if (!connection?.enabled) return null
  const { state, since, error, down_on: nodes } = connection
  if (connection.throttled_until && state !== 'down') return <StateBadge state="throttled" />
  if (state !== 'up' && state !== 'down') return <span className="quiet small">{t('objects.unchecked')}</span>
  return (
    <span className="quiet small">
      {t(state === 'up' ? 'objects.reachable' : 'objects.unreachable')} <For at={since} />
      {state === 'down' && nodes && <> · {t('partner.downOn', { nodes: nodes.join(', ') })}</>}
      {state === 'up' && error && <> · <LastError connection={connection} /></>}
    </span>
  )
}

/** The error of a connection that has recovered. */
export function LastError({ connection }: { connection: Connection }) {
  return <>{t('objects.lastError')} <Ago at={connection.error_at} />: <span title={connection.error}>{causeText(connection.cause) ?? connection.error}</span></>
}
