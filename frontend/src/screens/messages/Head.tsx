import { SegmentedControl } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { groupsAt } from '../../shared/messages/queries'
import { messagesAt } from '../../shared/router/behind'
import { go } from '../../shared/router/router'
import { t } from '../../text'

/** The title and the switch between the two views, which preserves the service filter. Children are actions. */
export function Head({ cluster, view, service, children }: { cluster: Cluster; view: 'list' | 'groups'; service: string | undefined; children: ReactNode }) {
  return (
    <div className="head">
      <div className="grow"><h1>{t('place.messages')}</h1><div className="quiet">{t(view === 'list' ? 'messages.help' : 'failures.help')}</div></div>
      <div className="actions">
        {children}
        <SegmentedControl
          aria-label={t('messages.view')} value={view} onChange={(next) => go(next === 'groups' ? groupsAt(cluster.id, service) : messagesAt(cluster.id, { service }))}
          data={[{ value: 'list', label: t('messages.view.list') }, { value: 'groups', label: t('failures.view') }]}
        />
      </div>
    </div>
  )
}
