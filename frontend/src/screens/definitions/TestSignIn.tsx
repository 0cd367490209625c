// A sign-in with an identity provider that only reports the claims, groups and role.
import { Button, PasswordInput, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { type SyntheticEvent, useEffect, useRef, useState } from 'react'
import { useOwnList } from '../../api/clusters'
import { browse } from '../../api/files'
import { call } from '../../api/http'
import * as api from '../../api/operations'
import { sees } from '../../api/role'
import type { Cluster, OIDCSignIn, OIDCStep, SignInReport, TestSignIn as Step } from '../../api/types'
import { href, parseHash, replace } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { Failed } from '../../shared/ui/states'
import { roleName, t } from '../../text'

/** Holds the web console's flow while the browser is at the provider. That flow cannot sign anyone in. */
const flowKey = 'signalbox.test-sign-in'

interface Props { cluster: Cluster; name: string; ldap: boolean }

export function TestSignIn(props: Props) {
  const [open, setOpen] = useState(() => !!parseHash(location.hash).query.test)
  if (!sees(props.cluster, 'admin')) return null
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>{t('sso.test.title')}</Button>
      {open && <TestDialog {...props} onClose={() => setOpen(false)} />}
    </>
  )
}

function useTest({ cluster, name, ldap }: Props) {
  const loopback = useOwnList() && !ldap
  const [address, setAddress] = useState('')
  const path = `clusters/${encodeURIComponent(cluster.id)}/sign-in/oidc`
  const throughApp = async (): Promise<SignInReport | undefined> => {
    const post = (body: OIDCSignIn) => call<OIDCStep>(path, { method: 'POST', body })
    let step = await post({ identity: name, test: true })
    while (step.pending) {
      if (step.url) {
        setAddress(step.url)
        await browse(step.url)
      }
      step = await post({ wait: true })
    }
    return step.report
  }
  const directly = async (body: Step): Promise<SignInReport | undefined> => {
    const report = await api.testSignIn(cluster.id, { name, body })
    if (!report.pending) return report
    sessionStorage.setItem(flowKey, report.pending.flow)
    location.assign(report.pending.url)
    return undefined
  }
  const test = useMutation({ gcTime: 0, mutationFn: (step: Step) => (loopback && !step.flow ? throughApp() : directly(step)), onSettled: () => setAddress('') })
  const cancel = useMutation({ mutationFn: () => call(path, { method: 'DELETE' }) })
  const { mutate } = test
  const sent = useRef(false)
  useEffect(() => {
    const response = parseHash(location.hash).query.test
    if (!response || sent.current) return
    sent.current = true
    const flow = sessionStorage.getItem(flowKey)
    sessionStorage.removeItem(flowKey)
    replace(href(['c', cluster.id, 'd', 'identity', name]))
    if (flow) mutate({ flow, response })
  }, [cluster.id, name, mutate])
  const stop = () => {
    if (loopback && test.isPending) cancel.mutate()
  }
  return { test, address, stop }
}

function TestDialog({ onClose, ...props }: Props & { onClose: () => void }) {
  const { cluster, name, ldap } = props
  const { test, address, stop } = useTest(props)
  const [account, setAccount] = useState('')
  const [password, setPassword] = useState('')
  const submit = (event: SyntheticEvent) => {
    event.preventDefault()
    if (!test.isPending) test.mutate(ldap ? { account, password } : { redirect_uri: `${location.origin}/oidc/callback` })
  }
  const close = () => {
    stop()
    onClose()
  }
  return (
    <Dialog title={t('sso.test.title')} size="lg" onClose={close}>
      <form onSubmit={submit} style={{ display: 'grid', gap: 'var(--sb-3)', overflowWrap: 'anywhere' }}>
        <div className="quiet">{t('sso.test.help')}</div>
        {ldap && <TextInput required data-autofocus label={t('sso.user', { label: name })} autoComplete="off" value={account} onChange={(event) => setAccount(event.currentTarget.value)} />}
        {ldap && <PasswordInput required label={t('sso.password', { label: name })} autoComplete="off" value={password} onChange={(event) => setPassword(event.currentTarget.value)} />}
        <div className="row">
          <Button type="submit" loading={test.isPending}>{t('sso.test.start')}</Button>
          <CopyCommand cluster={cluster} words={['login', ...(ldap ? [account || 'NAME'] : []), '--identity', name, '--test']} />
        </div>
        {address && <div className="box" role="status">{t('sso.waiting')} <a href={address} target="_blank" rel="noreferrer">{t('sso.open')}</a></div>}
        {test.isError && <Failed error={test.error} />}
        {test.data && <Report report={test.data} />}
      </form>
    </Dialog>
  )
}

function Report({ report: { ok, error, account = '', role, renewable, groups, claims } }: { report: SignInReport }) {
  return (
    <>
      <div className={ok ? 'box good' : 'box bad'} role="status" style={{ margin: 0 }}>
        {ok ? t('sso.test.ok', { account, role: roleName(role) }) : t('sso.test.failed', { error: error ?? '' })} {ok && !renewable && t('sso.test.notRenewable')}
      </div>
      {groups && (
        <table className="diff">
          <thead><tr><th>{t('sso.test.group')}</th><th>{t('account.role')}</th></tr></thead>
          <tbody>{groups.map((one) => <tr key={one.name}><td>{one.name}</td><td>{one.role ?? t('sso.test.unmapped')}</td></tr>)}</tbody>
        </table>
      )}
      {claims && (
        <table className="diff">
          <thead><tr><th>{t('sso.test.claim')}</th><th>{t('sso.test.value')}</th><th>{t('sso.test.source')}</th></tr></thead>
          <tbody>{claims.map((one) => <tr key={`${one.source} ${one.name}`}><td>{one.name}</td><td>{one.value}</td><td>{one.source}</td></tr>)}</tbody>
        </table>
      )}
    </>
  )
}
