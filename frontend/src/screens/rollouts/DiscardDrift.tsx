// Returns one definition or package to its promoted state.
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import type { Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { t } from '../../text'
import { ReviewUndo } from './ReviewUndo'

/** `id` is the target ID of its local changes. */
export default function DiscardDrift({ cluster, id, name }: { cluster: Cluster; id: string; name: string }): ReactNode {
  return (
    <ReviewUndo
      cluster={cluster} back={href(['c', cluster.id, 'drift'])} action={t('promoted.discard.confirm')}
      title={t('promoted.discard.title', { name })} help={t('promoted.discard.help')} done={t('promoted.discard.done', { name })}
      failures={{ 410: t('promoted.discard.missing') }}
      send={(body, options) => api.discardDrift(cluster.id, { body: { ...body, target_id: id } }, options)}
    />
  )
}
