// Delivers or discards a restored backlog, continues a source, or dismisses the item about lost request IDs.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'
import type { Task } from './task'

type Props = Extract<Task, { type: 'restored' }> & { onClose: () => void }

export function DecideRestored({ cluster, channel, count, decision, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const verb = decision === 'continue' ? 'deliver' : decision
  const decide = useMutation({
    mutationFn: () => api.decideRestored(cluster.id, { body: { decision: verb, channels: [channel] } }, { headers: confirmed(cluster) }),
    onSuccess: onClose,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      cluster={cluster} title={t(`todo.restoredChannel.${decision}.title`, { name: channel, n: count })} action={t(`todo.restoredChannel.${decision}`)} busy={decide.isPending}
      aside={<CopyCommand cluster={cluster} words={['restored', verb, channel]} />} onConfirm={() => decide.mutate()} onClose={onClose}
    >
      <p>{t(`todo.restoredChannel.${decision}.help`)}</p>
      {decide.isError && <Failed error={decide.error} />}
    </Confirm>
  )
}
