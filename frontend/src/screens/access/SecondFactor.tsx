// The user's own second factor: its status, and setting it up, replacing or removing it.
import { Button, PasswordInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster, Enrollment, SecondFactor as Status } from '../../api/types'
import { CodeInput } from '../../shared/secondFactor/CodeInput'
import { EnrollmentFields } from '../../shared/secondFactor/EnrollmentFields'
import { factorState } from '../../shared/secondFactor/state'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { faultAt } from '../../shared/ui/faults'
import { notify } from '../../shared/ui/notice'
import { Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'

export const useSecondFactor = (cluster: string, account: string) =>
  useQuery({ queryKey: ['c', cluster, 'second-factor', account], queryFn: ({ signal }) => api.showSecondFactor(cluster, {}, { signal }) })

export function SecondFactor({ cluster, account }: { cluster: Cluster; account: string }) {
  const status = useSecondFactor(cluster.id, account)
  return <Shown of={status}>{(factor) => factor.available && <Section cluster={cluster} factor={factor} />}</Shown>
}

function Section({ cluster, factor }: { cluster: Cluster; factor: Status }) {
  const [disabling, setDisabling] = useState(false)
  const start = useMutation({ gcTime: 0, mutationFn: () => api.startEnrollment(cluster.id) })
  return (
    <>
      <h2>{t('factor.title')}</h2>
      <p className="quiet">{t('factor.help')}</p>
      <p>{t('factor.title')}: <strong>{factorState(factor)}</strong>. {factor.enrolled && t('factor.codes.left', { count: factor.recovery_codes })}</p>
      {start.isError && <Failed error={start.error} />}
      {!cluster.read_only && (
        <div className="row">
          <Button variant="default" loading={start.isPending} onClick={() => start.mutate()}>{t(factor.enrolled ? 'factor.replace' : 'factor.setUp')}</Button>
          {factor.enrolled && !factor.required && <Button variant="default" onClick={() => setDisabling(true)}>{t('factor.disable')}</Button>}
        </div>
      )}
      {start.data && <Change cluster={cluster} enrolled={factor.enrolled} enrollment={start.data} onClose={start.reset} />}
      {disabling && <Change cluster={cluster} enrolled onClose={() => setDisabling(false)} />}
    </>
  )
}

/** Enables the enrollment or, without one, disables the second factor. */
function Change({ cluster, enrolled, enrollment, onClose }: { cluster: Cluster; enrolled: boolean; enrollment?: Enrollment; onClose: () => void }) {
  const queries = useQueryClient()
  const [value, setValue] = useState({ password: '', first: '', current: '' })
  const verb = enrollment ? 'enable' : 'disable'
  const { password, first, current } = value
  const act = useMutation({
    gcTime: 0,
    mutationFn: () => (enrollment
      ? api.enableSecondFactor(cluster.id, { body: { password, ticket: enrollment.ticket, code: first, current_code: current } })
      : api.disableSecondFactor(cluster.id, { body: { password, code: current } })),
    onSuccess: () => {
      notify(t(`factor.${verb}d`))
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
  })
  const fault = (pointer: string) => faultAt(act.error, pointer)
  const shownInField = ['/password', '/code', '/current_code'].some(fault)
  return (
    <Dialog onClose={onClose} title={t(`factor.${verb}`)} size="lg">
      <form style={{ display: 'grid', gap: 'var(--sb-3)' }} onSubmit={(event) => { event.preventDefault(); act.mutate() }}>
        {enrollment && <EnrollmentFields enrollment={enrollment} code={first} error={fault('/code')} onCode={(code) => setValue({ ...value, first: code })} />}
        <PasswordInput required label={t('signIn.password')} autoComplete="current-password" value={password} error={fault('/password')} onChange={(event) => setValue({ ...value, password: event.currentTarget.value })} />
        {enrolled && <CodeInput label={t('factor.current')} value={current} error={fault(enrollment ? '/current_code' : '/code')} onChange={(code) => setValue({ ...value, current: code })} />}
        {act.isError && !shownInField && <Failed error={act.error} />}
        <div className="row end">
          <span className="grow"><CopyCommand cluster={cluster} words={['accounts', 'second-factor', verb]} /></span>
          <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
          <Button type="submit" loading={act.isPending}>{t(`factor.${verb}`)}</Button>
        </div>
      </form>
    </Dialog>
  )
}
