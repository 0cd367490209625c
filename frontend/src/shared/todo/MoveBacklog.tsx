// Gives an orphaned backlog to a channel.
import { Select } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Failed } from '../ui/states'
import type { Task } from './task'

type Props = Extract<Task, { type: 'move' | 'purge' }> & { onClose: () => void }

export function MoveBacklog({ cluster, of, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const [channel, setChannel] = useState<string | null>(null)
  const subscriptions = useQuery({ queryKey: ['c', cluster.id, 'subscriptions'], queryFn: ({ signal }) => api.listSubscriptions(cluster.id, {}, { signal }) })
  const channels = subscriptions.data?.items.filter((one) => one.service).map((one) => one.channel)
  const move = useMutation({
    mutationFn: () => api.moveSubscription(cluster.id, { id: of.id, body: { channel: channel ?? '' } }, { headers: confirmed(cluster) }),
    onSuccess: onClose,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  const error = move.error ?? subscriptions.error
  return (
    <Confirm
      cluster={cluster} title={t('todo.backlog.move.title', { n: of.depth + of.delayed })} action={t('todo.action.move')} busy={move.isPending} ready={channel !== null}
      aside={<CopyCommand cluster={cluster} words={['topics', 'move', of.id, channel ?? 'CHANNEL']} />} onConfirm={() => move.mutate()} onClose={onClose}
    >
      <p>{t(channels?.length === 0 ? 'queues.topics.none' : 'todo.backlog.move.help')}</p>
      <Select searchable label={t('messages.channel')} data={channels ?? []} value={channel} onChange={setChannel} />
      {error && <Failed error={error} />}
    </Confirm>
  )
}
