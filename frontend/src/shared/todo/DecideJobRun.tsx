// Repeats or dismisses a job run whose outcome is unknown.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'
import type { Task } from './task'

type Props = Extract<Task, { type: 'jobRun' }> & { onClose: () => void }

export function DecideJobRun({ cluster, job, run: { id, attempt }, verb, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const decide = useMutation({
    mutationFn: () => (verb === 'retry' ? api.retryRun : api.dismissRun)(cluster.id, { id, body: { attempt } }, { headers: confirmed(cluster) }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      cluster={cluster} calm title={t(`todo.jobRun.${verb}.title`, { name: job })} action={t(`todo.jobRun.${verb}`)} busy={decide.isPending}
      aside={<CopyCommand cluster={cluster} words={['job', verb, id, '--attempt', String(attempt)]} />}
      onConfirm={() => decide.mutate(undefined, { onSuccess: onClose })} onClose={onClose}
    >
      <p>{t(`todo.jobRun.${verb}.help`)}</p>
      {decide.isError && <Failed error={decide.error} />}
    </Confirm>
  )
}
