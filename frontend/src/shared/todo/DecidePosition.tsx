// Resumes a SQL channel from the start of its table, or from its saved position.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'
import type { Task } from './task'

type Props = Extract<Task, { type: 'position' }> & { onClose: () => void }

export function DecidePosition({ cluster, channel, position: { id, table, saved }, from, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const decide = useMutation({
    mutationFn: () => api.resumeConsumer(cluster.id, { name: channel, body: { id, from } }, { headers: confirmed(cluster) }),
    onSuccess: onClose,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      cluster={cluster} title={t(`todo.position.${from}.title`, { table, saved })} action={t(`todo.position.${from}`)} busy={decide.isPending}
      aside={<CopyCommand cluster={cluster} words={['consumers', 'resume', channel, id, '--from', from]} />} onConfirm={() => decide.mutate()} onClose={onClose}
    >
      <p>{t(`todo.position.${from}.help`, { saved })}</p>
      {decide.isError && <Failed error={decide.error} />}
    </Confirm>
  )
}
