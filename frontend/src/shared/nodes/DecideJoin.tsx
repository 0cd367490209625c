// Approves or refuses a host's request to join the cluster.
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, WaitingBox } from '../../api/types'
import { t } from '../../text'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { Failed } from '../ui/states'
import './join.css'

interface Props {
  cluster: Cluster
  request: Pick<WaitingBox, 'id' | 'name' | 'code'>
  verb: 'approve' | 'refuse'
  onClose: () => void
}

export function DecideJoin({ cluster, request: { id, name, code }, verb, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const approve = verb === 'approve'
  const decide = useMutation({
    mutationFn: () => api.decideJoin(cluster.id, { id, body: { approve, code } }, { headers: confirmed(cluster) }),
    onSuccess: () => {
      notify(t(approve ? 'join.approved' : 'join.refused', { name }))
      onClose()
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    },
  })
  const conflict = decide.isError && problemOf(decide.error).status === 409
  return (
    <Confirm cluster={cluster} title={t(`join.ask.${verb}`, { name })} action={t(`join.${verb}`)} busy={decide.isPending} aside={<CopyCommand cluster={cluster} words={approve ? ['joins', 'approve', name, '--code', code] : ['joins', 'refuse', name]} />} onConfirm={() => decide.mutate()} onClose={onClose}>
      {approve ? <><p>{t('join.same')}</p><div className="join-code">{code}</div></> : <p>{t('join.turned')}</p>}
      {decide.isError && <Failed error={decide.error} />}
      {conflict && <p>{t('outcomes.conflict')}</p>}
    </Confirm>
  )
}
