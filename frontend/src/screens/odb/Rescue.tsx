// Recovery from a permanent loss of quorum. The cluster computes the plan and checks the confirmation.
import { Button, Checkbox, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, RescuedODB } from '../../api/types'
import { href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed, Shown } from '../../shared/ui/states'
import { optionalText, t, time } from '../../text'

export function RescueDialog({ cluster, onDone, onClose }: { cluster: Cluster; onDone: (done: RescuedODB) => void; onClose: () => void }) {
  const queries = useQueryClient()
  const [name, setName] = useState('')
  const [switchedOff, setSwitchedOff] = useState(false)
  const rescue = useMutation({
    mutationFn: () => api.rescueODB(cluster.id, { body: { node: '', cluster: name.trim() } }, { headers: confirmed(cluster) }),
    onSuccess: (done) => {
      onDone(done)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    },
  })
  const plan = useQuery({ queryKey: ['rescue', cluster.id], gcTime: 0, retry: false, enabled: !rescue.isPending, queryFn: ({ signal }) => api.planRescue(cluster.id, {}, { signal }) })
  return (
    <Confirm
      title={t('rescue.title')} action={t('rescue.go')} size="xl" busy={rescue.isPending} ready={switchedOff && name.trim() === plan.data?.cluster}
      aside={<CopyCommand cluster={cluster} words={['odb', 'rescue']} />} onConfirm={() => rescue.mutate()} onClose={onClose}
    >
      <Shown of={plan}>
        {(data) => (
          <>
            <Consequences plan={data} />
            <Checkbox label={t('rescue.off')} checked={switchedOff} onChange={(event) => setSwitchedOff(event.currentTarget.checked)} />
            <TextInput mt="sm" label={t('confirm.type', { name: data.cluster ?? '' })} autoComplete="off" spellCheck={false} value={name} onChange={(event) => setName(event.currentTarget.value)} />
          </>
        )}
      </Shown>
      {rescue.isError && <Failed error={rescue.error} />}
    </Confirm>
  )
}

function Consequences({ plan }: { plan: RescuedODB }) {
  return (
    <>
      <dl className="facts">
        <dt>{t('rescue.from')}</dt><dd>{plan.node}</dd>
        {plan.newest && <><dt>{t('rescue.newest')}</dt><dd>{time(plan.newest)}</dd></>}
        {plan.lost.length > 0 && <><dt>{t('rescue.lost')}</dt><dd>{plan.lost.join(', ')}</dd></>}
        {plan.follow.length > 0 && <><dt>{t('rescue.follow')}</dt><dd>{plan.follow.join(', ')}</dd></>}
      </dl>
      <div className="box warn">
        <strong>{t('rescue.risks')}</strong>
        <ul>{plan.risks?.map(({ code, detail }) => <li key={code}>{optionalText(`rescue.risk.${code}`) ?? detail}</li>)}</ul>
      </div>
    </>
  )
}

/** The result of a rescue, and what to check next. */
export function Rescued({ cluster, done, onDismiss }: { cluster: Cluster; done: { node: string; saved?: string | undefined }; onDismiss: () => void }) {
  return (
    <div className="box good" role="status">
      <strong>{t('rescue.done', { node: done.node })}</strong>
      <ul>
        <li><a href={href(['c', cluster.id, 'accounts'])}>{t('rescue.next.accounts')}</a></li>
        <li><a href={href(['c', cluster.id, 'history'])}>{t('rescue.next.history')}</a></li>
        <li><a href={href(['c', cluster.id, 'queues'])}>{t('rescue.next.queues')}</a></li>
      </ul>
      <div className="small">{t('rescue.saved')} <code>{done.saved}</code></div>
      <Button mt="xs" variant="default" onClick={onDismiss}>{t('rescue.dismiss')}</Button>
    </div>
  )
}
