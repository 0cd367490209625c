// Resumes a backup schedule that a restore has paused.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyWarning } from '../ui/CopyWarning'
import { Failed } from '../ui/states'

export function ResumeSchedule({ cluster, name, onClose }: { cluster: Cluster; name: string; onClose: () => void }): ReactNode {
  const queries = useQueryClient()
  const resume = useMutation({
    mutationFn: () => api.resumeBackup(cluster.id, { name }, { headers: confirmed(cluster) }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      cluster={cluster} title={t('schedules.resume.title', { name })} action={t('schedules.resume')} busy={resume.isPending}
      onConfirm={() => resume.mutate(undefined, { onSuccess: onClose })} onClose={onClose}
    >
      <CopyWarning cluster={cluster} />
      <p>{t('schedules.resume.help')}</p>
      {resume.isError && <Failed error={resume.error} />}
    </Confirm>
  )
}
