import { SegmentedControl } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { groupsAt } from '../../shared/messages/queries'
import { messagesAt } from '../../shared/router/behind'
import { go } from '../../shared/router/router'
import type { Command } from '../../shared/ui/CopyCommand'
import { PageHeader } from '../../shared/ui/PageHeader'
import { t } from '../../text'

/** The title and the switch between the two views, which preserves the service filter. Children are actions. */
export function Head({ cluster, view, service, command, children }: { command: Command; cluster: Cluster; view: 'list' | 'groups'; service: string | undefined; children?: ReactNode }) {
  return (
    <PageHeader title={t('place.messages')} help={t(view === 'list' ? 'messages.help' : 'failures.help')} command={command}>
      {children}
      <SegmentedControl
        aria-label={t('messages.view')} value={view} onChange={(next) => go(next === 'groups' ? groupsAt(cluster.id, service) : messagesAt(cluster.id, { service }))}
        data={[{ value: 'list', label: t('messages.view.list') }, { value: 'groups', label: t('failures.view') }]}
      />
    </PageHeader>
  )
}
