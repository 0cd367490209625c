import { useMutation, useQueryClient } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, Subscription } from '../../api/types'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { Failed } from '../ui/states'
import { t } from '../../text'

/** Deletes the undelivered messages of a subscription. */
export function PurgeDialog({ cluster, of, onClose }: { cluster: Cluster; of: Subscription; onClose: () => void }) {
  const name = of.channel || of.id
  const queries = useQueryClient()
  const purge = useMutation({
    mutationFn: () => api.purgeSubscription(cluster.id, { id: of.id }, { headers: confirmed(cluster) }),
    onSuccess: ({ messages }) => {
      notify(t('queues.purged', { n: messages }))
      onClose()
    },
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      cluster={cluster} title={t('queues.purge.title', { name: of.former_channel ?? name })} action={t('queues.purge')} busy={purge.isPending}
      aside={<CopyCommand cluster={cluster} words={['topics', 'purge', name]} />} onConfirm={() => purge.mutate()} onClose={onClose}
    >
      <p>{t('queues.purge.help', { n: of.depth + of.delayed })}</p>
      {purge.isError && <Failed error={purge.error} />}
    </Confirm>
  )
}
