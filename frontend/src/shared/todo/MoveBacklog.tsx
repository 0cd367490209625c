// Gives an orphaned backlog to a channel.
import { Select } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, Subscription } from '../../api/types'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { Failed, Shown } from '../ui/states'

export function MoveBacklog({ cluster, of, onClose }: { cluster: Cluster; of: Subscription; onClose: () => void }): ReactNode {
  const queries = useQueryClient()
  const [channel, setChannel] = useState<string | null>(null)
  const subscriptions = useQuery({ queryKey: ['c', cluster.id, 'subscriptions'], queryFn: ({ signal }) => api.listSubscriptions(cluster.id, {}, { signal }) })
  const move = useMutation({
    mutationFn: () => api.moveSubscription(cluster.id, { id: of.id, body: { channel: channel ?? '' } }, { headers: confirmed(cluster) }),
    onSuccess: ({ messages }) => {
      notify(t('queues.moved', { n: messages, name: channel ?? '' }))
      onClose()
    },
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  const choice = ({ items }: { items: readonly Subscription[] }): ReactNode => {
    const channels = items.filter((one) => one.service).map((one) => one.channel)
    if (channels.length === 0) return <p>{t('queues.move.none')}</p>
    return (
      <>
        <p>{t('todo.backlog.move.help')}</p>
        <Select searchable label={t('messages.channel')} data={channels} value={channel} onChange={setChannel} nothingFoundMessage={t('list.nothing')} />
      </>
    )
  }
  return (
    <Confirm
      cluster={cluster} title={t('todo.backlog.move.title', { n: of.depth + of.delayed, name: of.former_channel ?? of.id })}
      action={t('todo.action.move')} busy={move.isPending} ready={channel !== null}
      aside={<CopyCommand cluster={cluster} words={['topics', 'move', of.id, channel ?? 'CHANNEL']} />} onConfirm={() => move.mutate()} onClose={onClose}
    >
      <Shown of={subscriptions}>{choice}</Shown>
      {move.isError && <Failed error={move.error} />}
    </Confirm>
  )
}
