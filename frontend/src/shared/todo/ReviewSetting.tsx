// Adopts the safe value of a definition's setting, or keeps the pinned one.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { optionalText, t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'
import type { Task } from './task'

type Props = Extract<Task, { type: 'setting' }> & { onClose: () => void }

export function ReviewSetting({ cluster, kind, definition: name, integrations, reason, verb, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const review = useMutation({
    mutationFn: () => api.reviewSetting(cluster.id, { kind, name, body: { adopt: verb === 'adopt' } }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm
      calm title={t(`todo.setting.${verb}.title`, { name: integrations?.join(', ') ?? name })} action={t(`todo.setting.${verb}`)} busy={review.isPending}
      aside={<CopyCommand cluster={cluster} words={['review', kind, name, `--${verb}`]} />}
      onConfirm={() => review.mutate(undefined, { onSuccess: onClose })} onClose={onClose}
    >
      <p>{verb === 'adopt' ? optionalText(`todo.setting.adopt.${reason}`) : t('todo.setting.keep.help')}</p>
      {review.isError && <Failed error={review.error} />}
    </Confirm>
  )
}
