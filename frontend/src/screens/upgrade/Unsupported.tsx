// The notice that replaces the screens of a cluster whose release is too old for the app.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import type { Cluster, UnsupportedRelease } from '../../api/types'
import { manualHref } from '../../shared/router/manual'
import { href } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'

export default function Unsupported({ cluster, release: { version, next, remote_upgrade: remote } }: { cluster: Cluster; release: UnsupportedRelease }): ReactNode {
  return (
    <div className="page" style={{ maxWidth: 760 }}>
      <PageHeader title={t('unsupported.first')} />
      <div className="box warn" role="status">
        <strong>{t('unsupported.runs', { name: cluster.name, version, next })}</strong>
        <div className="remedy">{t('unsupported.meanwhile')}</div>
      </div>
      <Panel title={t('unsupported.rolling')}>
        <p>{t('unsupported.rolling.help', { next })}</p>
        {!remote && <p>{t('unsupported.onHosts')}</p>}
        {remote && !may(cluster, 'admin') && <p>{t('unsupported.needsAdmin')}</p>}
        <div className="row wrap">
          {remote && <Button component="a" href={href(['c', cluster.id, 'upgrade'])}>{t('unsupported.upgrade')}</Button>}
          <Button variant="default" component="a" href={manualHref('tasks/upgrade-hosts', cluster.id)}>{t('unsupported.manual')}</Button>
        </div>
      </Panel>
      <Panel title={t('unsupported.stopped')}>
        <p>{t('unsupported.stopped.help')}</p>
      </Panel>
    </div>
  )
}
