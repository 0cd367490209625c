// The dialog that promotes definitions to another cluster: what it lacks, the plan, and the result.
import { Button, TextInput } from '@mantine/core'
import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import type { Applied, Cluster } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import { isConflict } from '../../shared/changes/queries'
import { doneAs } from '../../shared/changes/undo'
import { Needs } from '../../shared/promotion/Needs'
import { applyPromotion, noAnswers, planPromotion, type PromotionPlan, type PromotionRequest } from '../../shared/promotion/promote'
import { PromotionChanges } from '../../shared/promotion/PromotionChanges'
import { Selection } from '../../shared/promotion/Selection'
import { href } from '../../shared/router/router'
import { Dialog } from '../../shared/ui/Dialog'
import { Failed, Loading } from '../../shared/ui/states'
import { TypedName, useTypedName } from '../../shared/ui/TypedName'
import { useSettled } from '../../shared/ui/useSettled'
import { t } from '../../text'

export function CopyTo({ request, onClose }: { request: PromotionRequest; onClose: () => void }) {
  const { from, to } = request
  const [applied, setApplied] = useState<Applied>()
  return (
    <Dialog onClose={onClose} size="xl" title={t('drift.copy.title', { from: from.name, to: to.name })}>
      {applied ? <Done applied={applied} to={to} onClose={onClose} /> : <Review request={request} onDone={setApplied} onClose={onClose} />}
    </Dialog>
  )
}

/** Plans again when the typing stops. The plan does not follow the target's changes, so the user applies what was shown. */
function usePlan(request: PromotionRequest) {
  const [input, setInput] = useState({ answers: noAnswers, edits: 0 })
  const settled = useSettled(input, 400)
  const query = useQuery({
    // The key counts the edits, because the answers contain secrets.
    queryKey: ['promotion', request.from.id, request.revision, request.keys, request.to.id, settled.edits],
    queryFn: ({ signal }) => planPromotion(request, settled.answers, signal),
    placeholderData: keepPreviousData, retry: false, gcTime: 0, staleTime: Infinity, refetchOnWindowFocus: false,
  })
  const current = settled === input && query.isSuccess && !query.isFetching && !query.isPlaceholderData
  return { query, current, answers: input.answers, onChange: (answers: typeof noAnswers) => setInput({ answers, edits: input.edits + 1 }) }
}

function Review({ request, onDone, onClose }: { request: PromotionRequest; onDone: (applied: Applied) => void; onClose: () => void }) {
  const { from, to, keys } = request
  const queries = useQueryClient()
  const { query, current, ...answering } = usePlan(request)
  const plan = query.data
  const [reason, setReason] = useState('')
  const name = useTypedName(to)
  const act = useMutation({
    gcTime: 0,
    mutationFn: (shown: PromotionPlan) => applyPromotion(shown, reason || t('drift.reason', { name: from.name })),
    onSuccess: (done, shown) => {
      void queries.invalidateQueries({ queryKey: ['c', to.id] })
      onDone(done)
      doneAs(to, queries, done.revision, shown.revision)
    },
    onError: () => void query.refetch(),
  })
  const moved = isConflict(act.error) && plan?.revision !== act.variables?.revision
  return (
    <>
      {to.protected && <div className="band" style={{ marginBottom: 'var(--sb-2)' }}>{t('shell.protected', { name: to.name })}</div>}
      {plan && <Needs plan={plan} {...answering} />}
      {plan && <Selection plan={plan} {...answering} />}
      <section aria-labelledby="dry" aria-busy={!current && !query.isError}>
        <h2 id="dry">{t('drift.dry', { name: to.name })}</h2>
        {query.isPending && <Loading />}
        {query.isError ? <Failed error={query.error} retry={() => void query.refetch()} /> : plan && <PromotionChanges plan={plan} />}
      </section>
      {act.isError && !query.isFetching && (moved ? <div className="box warn" role="status">{t('drift.moved', { name: to.name })}</div> : <Failed error={act.error} />)}
      <TypedName of={name} mt="sm" />
      <TextInput mt="sm" label={t('save.reason')} value={reason} maxLength={500} placeholder={t('drift.reason', { name: from.name })} onChange={(event) => setReason(event.currentTarget.value)} />
      <div className="row end" style={{ marginTop: 'var(--sb-3)' }}>
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button disabled={!current || !plan?.ready || plan.changes.length === 0 || !name.right} loading={act.isPending} onClick={() => { if (plan) act.mutate(plan) }}>{t('drift.copy', { n: plan?.changes.length ?? keys.length, name: to.name })}</Button>
      </div>
    </>
  )
}

function Done({ applied, to, onClose }: { applied: Applied; to: Cluster; onClose: () => void }) {
  const problems = new Map(applied.problems?.map((one) => [keyOf(one), one.reason]))
  return (
    <section aria-label={t('drift.done', { revision: applied.revision })}>
      <div className={problems.size > 0 || !applied.running ? 'box warn' : 'box good'} role="status">
        <strong>{t('drift.done', { revision: applied.revision })}</strong>
        {problems.size > 0 && <p>{t('drift.done.problems', { n: problems.size })}</p>}
        {!applied.running && <p>{t('drift.done.pending')}</p>}
      </div>
      <table className="diff">
        <thead><tr><th>{t('column.name')}</th><th>{t('column.state')}</th></tr></thead>
        <tbody>
          {applied.changes.map((one) => {
            const key = keyOf(one)
            const why = problems.get(key)
            return <tr key={key}><td>{one.op === 'delete' ? key : <a href={href(['c', to.id, 'd', one.kind, one.name])}>{key}</a>}</td><td className={why ? 'old' : ''}>{t(`op.${one.op}`)}{why && `: ${why}`}</td></tr>
          })}
        </tbody>
      </table>
      <div className="row end" style={{ marginTop: 'var(--sb-3)' }}><Button onClick={onClose}>{t('action.close')}</Button></div>
    </section>
  )
}
