// Signing in to one cluster: by account, by token, or as its first administrator.
import { Button, PasswordInput, Tabs, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type FormEvent, type ReactNode, useEffect, useState } from 'react'
import { call, problemOf } from '../../api/http'
import type { Cluster, SignedOut } from '../../api/types'
import { go, href, parseHash } from '../../shared/router/router'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Failed } from '../../shared/ui/states'
import { roleName, t } from '../../text'
import { LocalAdmin } from './LocalAdmin'
import { Providers } from './Providers'
import { useSecondStep } from './SecondStep'
import { isUnclaimed, setUnclaimed } from './unclaimed'

/** Whether the screen stands at its own address, not in place of another that needs a sign-in. */
const atOwnPlace = () => parseHash(location.hash).path[2] === 'sign-in'

export function SignIn({ cluster, code }: { cluster: Cluster; code: string }) {
  const { values, input, act, leave } = useSignIn(cluster, code)
  const differs = values.again !== '' && values.again !== values.password
  const [tab, setTab] = useTab(cluster.id, code)
  const claimed = isClaimed(act.error, act.variables?.path)
  const fault = act.isError && !claimed && <Failed error={act.error} />
  const second = useSecondStep(act.error, values.account, act.isSuccess)
  const claim = () => act.mutate({ path: 'claim', body: { code: values.code, name: values.name, password: values.password } }, {
    onError: (error) => {
      if (!isClaimed(error, 'claim')) return
      setUnclaimed(cluster.id, false)
      setTab('account')
    },
  })
  return (
    <div className="page" style={{ maxWidth: 520, margin: '0 auto', width: '100%' }}>
      <PageHeader title={t('signIn.to', { name: cluster.name })} help={<div className="quiet small mono">{cluster.urls.join(', ')}</div>} />
      {cluster.signed_in_as && (
        <div className="box row"><span className="grow">{t('signIn.is', { account: cluster.signed_in_as, role: roleName(cluster.role) })}</span><Button variant="default" loading={leave.isPending} onClick={() => leave.mutate()}>{t('signIn.out')}</Button></div>
      )}
      {leave.isError && <Failed error={leave.error} />}
      <LocalAdmin cluster={cluster} onSignedIn={() => { if (atOwnPlace()) go(href(['c', cluster.id])) }} />
      <Providers cluster={cluster} />
      <Tabs value={tab} keepMounted={false} onChange={(next) => { act.reset(); setTab(next ?? 'account') }}>
        <Tabs.List mb="md">
          <Tabs.Tab value="account">{t('signIn.account')}</Tabs.Tab>
          <Tabs.Tab value="token">{t('signIn.token')}</Tabs.Tab>
          <Tabs.Tab value="claim">{t('signIn.claim')}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="account">
          <Form action={t('signIn.title')} busy={act.isPending} onSubmit={() => act.mutate({ path: 'sign-in', body: { account: values.account, password: values.password, ...second.body } })}>
            {claimed && <div className="box warn" role="status" style={{ margin: 0 }}><strong>{t('signIn.claimed')}</strong> {t('signIn.claimed.help')}</div>}
            <TextInput label={t('column.account')} {...input('account', 'username', !cluster.signed_in_as)} />
            <PasswordInput label={t('signIn.password')} {...input('password', 'current-password', !!cluster.signed_in_as)} />
            {second.fields}
            {!second.prompting && fault}
          </Form>
        </Tabs.Panel>
        <Tabs.Panel value="token">
          <Form action={t('signIn.title')} busy={act.isPending} onSubmit={() => act.mutate({ path: 'sign-in', body: { token: values.token.trim() } })}>
            <PasswordInput label={t('signIn.token')} description={t('signIn.token.help')} {...input('token', 'off', true)} />
            {fault}
          </Form>
        </Tabs.Panel>
        <Tabs.Panel value="claim">
          <Form action={t('signIn.claim.go')} busy={act.isPending} held={differs} onSubmit={claim}>
            <p className="quiet">{t('signIn.claim.help')}</p>
            <TextInput label={t('signIn.code')} {...input('code', 'one-time-code', !code)} />
            <TextInput label={t('column.account')} {...input('name', 'username')} />
            <PasswordInput label={t('signIn.password')} description={t('signIn.password.help')} minLength={10} {...input('password', 'new-password', !!code)} />
            <PasswordInput label={t('signIn.again')} error={differs && t('signIn.differs')} {...input('again', 'new-password')} />
            {fault}
          </Form>
        </Tabs.Panel>
      </Tabs>
    </div>
  )
}

function useTab(cluster: string, code: string): [string, (tab: string) => void] {
  useEffect(() => {
    if (code) setUnclaimed(cluster, true)
  }, [cluster, code])
  return useState<string>(() => (code || isUnclaimed(cluster) ? 'claim' : 'account'))
}

/** Whether a claim was refused because somebody claimed the cluster before. */
const isClaimed = (error: unknown, path: string | undefined) => path === 'claim' && error !== null && problemOf(error).status === 409

/** What is typed, with its inputs, and both ways: into the cluster and out of it. */
function useSignIn(cluster: Cluster, code: string) {
  const queries = useQueryClient()
  const [values, setValues] = useState({ account: cluster.signed_in_as ?? '', password: '', token: '', code, name: 'admin', again: '' })
  const path = `clusters/${encodeURIComponent(cluster.id)}/`
  const act = useMutation({
    mutationFn: ({ path: to, body }: { path: string; body: Record<string, string> }) => call(path + to, { method: 'POST', body }),
    onSuccess: async () => {
      setValues({ ...values, password: '', token: '', again: '' })
      setUnclaimed(cluster.id, false)
      await queries.invalidateQueries({ queryKey: ['clusters'] })
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      // Who was asked in the middle of something goes on there; unsaved edits are kept.
      if (atOwnPlace()) go(href(['c', cluster.id]))
    },
  })
  const leave = useMutation({
    mutationFn: () => call<SignedOut>(path + 'sign-out', { method: 'POST', body: {} }),
    onSuccess: async () => {
      notify(t('signIn.left'))
      queries.removeQueries({ queryKey: ['c', cluster.id] })
      await queries.invalidateQueries({ queryKey: ['clusters'] })
    },
  })
  const input = (name: keyof typeof values, complete: string, focus = false) => ({
    value: values[name], required: true, autoComplete: complete, 'data-autofocus': focus || undefined, autoFocus: focus,
    onChange: (event: { currentTarget: { value: string } }) => setValues({ ...values, [name]: event.currentTarget.value }),
  })
  return { values, input, act, leave }
}

function Form({ action, busy, held = false, onSubmit, children }: { action: string; busy: boolean; held?: boolean; onSubmit: () => void; children: ReactNode }) {
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (!busy && !held) onSubmit()
  }
  return (
    <form onSubmit={submit} style={{ display: 'grid', gap: 'var(--sb-3)' }}>
      {children}
      <div><Button type="submit" loading={busy} disabled={held}>{action}</Button></div>
    </form>
  )
}
