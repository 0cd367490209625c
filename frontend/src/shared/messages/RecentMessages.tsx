import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { sees } from '../../api/role'
import type { Cluster, Message } from '../../api/types'
import { t, took } from '../../text'
import { type MessageFilter, messagesAt, traceAt } from '../router/behind'
import { Missing } from '../ui/Missing'
import { Panel } from '../ui/Panel'
import { Shown } from '../ui/states'
import { Ago } from '../ui/time'
import { wantedOf } from './filter'
import { StatusMark } from './LifeCycle'
import { failureText, titleOf } from './words'

const limit = 8

/** A panel with the newest messages of an object. It renders nothing for roles that cannot list messages. */
export function RecentMessages({ cluster, filter }: { cluster: Cluster; filter: MessageFilter }) {
  const allowed = sees(cluster, 'support')
  const recent = useQuery({
    queryKey: ['c', cluster.id, 'recent-messages', filter], enabled: allowed, refetchInterval: 5_000,
    queryFn: ({ signal }) => api.listMessages(cluster.id, { ...wantedOf(filter), limit }, { signal }),
  })
  if (!allowed) return null
  return (
    <Panel title={t('messages.recent')} actions={<a className="small" href={messagesAt(cluster.id, filter)}>{t('messages.viewAll')}</a>}>
      <Shown of={recent}>
        {({ items, next, coverage }) => (
          <>
            <Missing coverage={coverage} />
            {items.length === 0 ? <p className="quiet">{next ? t('messages.nothingYet') : `${t('messages.empty')}. ${t('messages.empty.help')}`}</p> : <Rows cluster={cluster} items={items} />}
          </>
        )}
      </Shown>
    </Panel>
  )
}

function Rows({ cluster, items }: { cluster: Cluster; items: readonly Message[] }) {
  return (
    <table className="plain recent-messages" aria-label={t('messages.recent')}>
      <thead>
        <tr>
          <th className="recent-messages-time">{t('messages.at')}</th><th className="recent-messages-status">{t('messages.status')}</th>
          <th className="recent-messages-title">{t('messages.what')}</th><th>{t('messages.error')}</th><th className="recent-messages-took right">{t('messages.took')}</th>
        </tr>
      </thead>
      <tbody>
        {items.map((one) => (
          <tr key={one.id}>
            <td className="quiet"><Ago at={one.at} /></td>
            <td><StatusMark message={one} /></td>
            <td title={titleOf(one)}><a href={traceAt(cluster.id, one.cid, { message: one.id })}>{titleOf(one)}</a></td>
            <td className="quiet recent-messages-error" title={one.error}>{failureText(one)}</td>
            <td className="right">{took(one.took_ms)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
