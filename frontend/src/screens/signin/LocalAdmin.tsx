// The way back to the local cluster's administrator, who has no password.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { useLocal, useOpenLocal } from '../../shared/demo/local'
import { t } from '../../text'

export function LocalAdmin({ cluster, onSignedIn }: { cluster: Cluster; onSignedIn: () => void }): ReactNode {
  const local = useLocal().data
  const open = useOpenLocal(cluster)
  if (local?.cluster !== cluster.id || !local.available || (cluster.signed_in_as === 'admin' && !open.isPending)) return null
  return (
    <div className="box">
      <p role="status">{t(open.isSuccess && !cluster.signed_in_as ? 'local.admin.revoked' : 'local.admin.help')}</p>
      <Button variant="default" loading={open.isPending} onClick={() => open.mutate({ signOut: !!cluster.signed_in_as }, { onSuccess: onSignedIn })}>{t('local.admin')}</Button>
    </div>
  )
}
