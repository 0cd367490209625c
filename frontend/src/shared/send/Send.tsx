import { Button } from '@mantine/core'
import { lazy, type ReactNode, Suspense, useState } from 'react'
import { useDefinition } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import type { ChannelSpec } from '../activity/curl'
import { PausedIntegration } from '../integrations/Paused'
import { useIntegrationOfChannel } from '../integrations/queries'
import { plainSpec } from '../values/binding'
import { acceptsSend } from './message'
import type { SendProps } from './SendDialog'

const LazyDialog = lazy(() => import('./SendDialog'))

export const SendDialog = (props: SendProps): ReactNode => <Suspense><LazyDialog {...props} /></Suspense>

/** Renders nothing unless the account may send, and the channel accepts it. A paused integration is offered Resume instead. */
export function SendButton({ cluster, channel }: { cluster: Cluster; channel: string }): ReactNode {
  const spec = plainSpec(useDefinition(cluster.id, 'channel', channel).data) as ChannelSpec | undefined
  const [open, setOpen] = useState(false)
  const integration = useIntegrationOfChannel(cluster.id, channel)
  if (integration?.paused && !open) return <PausedIntegration cluster={cluster} name={integration.name} />
  if (!spec || !acceptsSend(spec) || !may(cluster, 'operator')) return null
  return (
    <div style={{ marginBottom: 'var(--sb-3)' }}>
      <Button onClick={() => setOpen(true)}>{t(spec.transport === 'file' ? 'send.openFile' : 'send.open')}</Button>
      {open && <SendDialog cluster={cluster} channel={channel} onClose={() => setOpen(false)} />}
    </div>
  )
}
