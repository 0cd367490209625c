// Leads from every screen to the rescue while the cluster has no quorum.
import { useOverview } from '../api/status'
import type { Cluster } from '../api/types'
import { href } from '../shared/router/router'
import { t } from '../text'

export function QuorumStrip({ cluster }: { cluster: Cluster }) {
  const status = useOverview(cluster, 5_000)?.status
  if (cluster.state !== 'up' || !cluster.signed_in_as || status?.odb_group?.majority !== false || status.odb.state === 'up') return null
  if (status.odb_group.awaiting_leader) return null
  return <div className="strip" data-state="down" role="status">{t('rescue.strip')} <a href={href(['c', cluster.id, 'odb'])}>{t('rescue.strip.link')}</a></div>
}
