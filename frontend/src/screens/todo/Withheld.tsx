// The item of a run that had no proof that it may remove rows from a mirrored table.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import { whyNotRemoved } from '../../shared/records/RunNotes'
import { href } from '../../shared/router/router'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import { type ItemProps, LinkButton } from './parts'

export function Withheld({ cluster, item: { withheld, subject }, acts }: ItemProps): ReactNode {
  const queries = useQueryClient()
  const dismiss = useMutation({
    mutationFn: (id: string) => api.declineRemoval(cluster.id, { name: subject, body: { id } }, { headers: confirmed(cluster) }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  if (!withheld) return null
  return (
    <>
      <p>{withheld.file && `${withheld.file}: `}{whyNotRemoved(withheld.why)}</p>
      {dismiss.isError && <Failed error={dismiss.error} />}
      <div className="row wrap end">
        <LinkButton to={href(['c', cluster.id, 'integrations', subject])}>{t('todo.action.integration')}</LinkButton>
        {acts && <Button variant="default" loading={dismiss.isPending} onClick={() => dismiss.mutate(withheld.id)}>{t('todo.withheld.dismiss')}</Button>}
      </div>
    </>
  )
}
