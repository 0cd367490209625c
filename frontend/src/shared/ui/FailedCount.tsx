import { sees } from '../../api/role'
import type { Cluster } from '../../api/types'
import { number, t } from '../../text'
import { failedAt, type MessageFilter } from '../router/behind'

/** How many failed: red once there are some, and leading to the messages behind it for who may see them. */
export function FailedCount({ cluster, n, of }: { cluster: Cluster; n: number; of: MessageFilter }) {
  if (n === 0) return number(0)
  return sees(cluster, 'support') ? <a className="bad-text" tabIndex={-1} title={t('figure.failed.behind')} href={failedAt(cluster.id, of)}>{number(n)}</a> : <span className="bad-text">{number(n)}</span>
}
