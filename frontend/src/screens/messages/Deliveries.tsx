// What each target did with a business key, and the keys that a search has narrowly missed.
import type { ReactNode } from 'react'
import type { Cluster, Delivery, SearchScope } from '../../api/types'
import { DeliveryMark } from '../../shared/messages/DeliveryMark'
import { FailureReason } from '../../shared/messages/FailureReason'
import { todoAt, traceAt } from '../../shared/router/behind'
import { Panel } from '../../shared/ui/Panel'
import { At } from '../../shared/ui/time'
import { t } from '../../text'

export function Deliveries({ cluster, of = [] }: { cluster: Cluster; of: Delivery[] | undefined }): ReactNode {
  if (of.length === 0) return null
  const row = (one: Delivery): ReactNode => (
    <tr key={`${one.integration}/${one.target}`}>
      <td><span className="quiet">{one.integration} →</span> {one.target}</td>
      <td><DeliveryMark state={one.state} /></td>
      <td>{one.cid && one.at && <a href={traceAt(cluster.id, one.cid, one.message ? { message: one.message } : {})}><At at={one.at} /></a>}</td>
      <td>{one.error && <FailureReason of={one} />}</td>
      <td>{(one.unresolved || one.state === 'approval') && <a href={todoAt(cluster.id)}>{t('businessKeys.todo')}</a>}</td>
    </tr>
  )
  return <Panel title={t('businessKeys.deliveries')}><table className="plain"><tbody>{of.map(row)}</tbody></table></Panel>
}

export function SimilarKeys({ scope, at }: { scope: SearchScope | undefined; at: (key: string) => string }): ReactNode {
  if (!scope?.similar) return null
  return <div className="box row wrap" role="status">{t('businessKeys.similar')}{scope.similar.map((key) => <a key={key} href={at(key)}>{key}</a>)}</div>
}
