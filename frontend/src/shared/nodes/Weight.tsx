// A node's share of the requests beside that of the others.
import { NumberInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster, Node } from '../../api/types'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { Failed } from '../ui/states'

const most = 1000

export function Weight({ cluster, node, onClose }: { cluster: Cluster; node: Node; onClose: () => void }) {
  const queries = useQueryClient()
  const [typed, setTyped] = useState<string | number>(node.weight)
  const weight = typed === '' ? node.weight : Number(typed)
  const set = useMutation({
    mutationFn: () => api.setWeight(cluster.id, { name: node.id, body: { weight } }),
    onSuccess: () => {
      notify(t('weight.done', { name: node.name, weight }))
      onClose()
    },
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <Confirm calm title={t('weight.ask', { name: node.name })} action={t('weight.set')} busy={set.isPending} aside={<CopyCommand cluster={cluster} words={['nodes', 'weight', node.name, String(weight)]} />} onConfirm={() => set.mutate()} onClose={onClose}>
      <NumberInput data-autofocus w={160} mb="md" label={t('node.weight')} min={0} max={most} clampBehavior="strict" allowDecimal={false} value={typed} onChange={setTyped} />
      <p>{weight === 0 ? t('weight.zero') : t('weight.help')}</p>
      {set.isError && <Failed error={set.error} />}
    </Confirm>
  )
}
