// Resumes a job that its failures have paused.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'

export function ResumeJob({ cluster, name, onClose }: { cluster: Cluster; name: string; onClose: () => void }): ReactNode {
  const queries = useQueryClient()
  const resume = useMutation({
    mutationFn: () => api.resumeJob(cluster.id, { name }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      calm title={t('todo.job.title', { name })} action={t('jobs.resume')} busy={resume.isPending} aside={<CopyCommand cluster={cluster} words={['job', 'resume', name]} />}
      onConfirm={() => resume.mutate(undefined, { onSuccess: onClose })} onClose={onClose}
    >
      <p>{t('todo.help.job')}</p>
      {resume.isError && <Failed error={resume.error} />}
    </Confirm>
  )
}
