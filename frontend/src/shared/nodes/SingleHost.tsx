import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { href } from '../router/router'

/** Explains that other hosts cannot join a cluster with a SQLite file. It renders nothing for other clusters. */
export function SingleHost({ cluster }: { cluster: Cluster }): ReactNode {
  if (cluster.status?.status.odb.kind !== 'sqlite') return null
  return (
    <div className="box warn">
      {t('join.sqlite')}
      {may(cluster, 'admin') && <div className="remedy"><Button variant="default" component="a" href={href(['c', cluster.id, 'odb'])}>{t('join.sqlite.migrate')}</Button></div>}
    </div>
  )
}
