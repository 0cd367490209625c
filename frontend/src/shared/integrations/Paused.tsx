// What the pause of an integration means on other screens than its own.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { useKnownIntegrations } from '../../api/integrations'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { integrationAt } from '../router/behind'
import { useControl } from './queries'

/** Shown with a channel of a paused integration. */
export function PausedIntegration({ cluster, name }: { cluster: Cluster; name: string }): ReactNode {
  const control = useControl(cluster, name)
  return (
    <div className="box warn" role="status">
      <p>{t('integrations.paused.channel', { name })}</p>
      <div className="row wrap">
        {may(cluster, 'operator') && <Button loading={control.isPending} onClick={() => control.mutate('resume')}>{t('integrations.resume')}</Button>}
        <a href={integrationAt(cluster.id, name)}>{t('todo.action.integration')}</a>
      </div>
    </div>
  )
}

/** Warns that a pause does not hold a resend of these messages. */
export function ResendDuringPause({ cluster, of = [] }: { cluster: Cluster; of: readonly { service?: string | undefined }[] | undefined }): ReactNode {
  const paused = useKnownIntegrations(cluster.id).data?.items.filter((one) => one.paused && of.some(({ service }) => service === one.service))
  return paused?.map(({ name }) => <div key={name} className="box warn">{t('integrations.paused.resend', { name })}</div>)
}
