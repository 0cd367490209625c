// Sign-in through the cluster's identity providers.
import { Button, Divider, PasswordInput, TextInput } from '@mantine/core'
import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type SyntheticEvent, useEffect, useRef, useState } from 'react'
import { browse } from '../../api/files'
import { call, problemOf } from '../../api/http'
import * as api from '../../api/operations'
import type { Cluster, IdentityProvider, OIDCSignIn, OIDCStep } from '../../api/types'
import { go, href, parseHash, replace } from '../../shared/router/router'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'

/** Holds the address that the user wanted while the browser is at the provider. */
const returnKey = 'signalbox.sign-in.return'
const stack = { display: 'grid', gap: 'var(--sb-3)' }

/** Shows nothing if the cluster has no providers. */
export function Providers({ cluster }: { cluster: Cluster }) {
  const providers = useQuery({
    queryKey: ['identity-providers', cluster.id, cluster.state], retry: false, gcTime: 0, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listIdentityProviders(cluster.id, {}, { signal }),
  })
  const all = providers.data?.items ?? []
  // A release without this route needs a sign-in for its upgrade. The page already reports a cluster that is down.
  if (providers.isError && cluster.state === 'up' && problemOf(providers.error).status !== 404) return <Failed error={providers.error} />
  if (all.length === 0) return null
  return (
    <section aria-label={t('sso.title')} style={{ ...stack, marginBottom: 'var(--sb-3)' }}>
      <OpenID cluster={cluster} providers={all.filter((one) => one.type === 'oidc')} />
      {all.filter((one) => one.type === 'ldap').map((one) => <Directory key={one.name} cluster={cluster} provider={one} />)}
      <Divider label={t('sso.local')} />
    </section>
  )
}

/** Returns what to do after a sign-in: reload the cluster, and leave the sign-in page. */
function useSignedIn(cluster: Cluster) {
  const queries = useQueryClient()
  return async (next = '') => {
    await queries.invalidateQueries({ queryKey: ['clusters'] })
    void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    const { path } = parseHash(location.hash)
    if (path[1] === cluster.id && path[2] === 'sign-in') go(next && parseHash(next).path[2] !== 'sign-in' ? next : href(['c', cluster.id]))
  }
}

function useOpenID(cluster: Cluster) {
  const signedIn = useSignedIn(cluster)
  const [address, setAddress] = useState('')
  const path = `clusters/${encodeURIComponent(cluster.id)}/sign-in/oidc`
  const post = (body: OIDCSignIn) => call<OIDCStep>(path, { method: 'POST', body })
  const act = useMutation({
    mutationFn: async (body: OIDCSignIn) => {
      let step = await post(body)
      if (step.url && !step.pending) {
        sessionStorage.setItem(returnKey, location.hash)
        location.assign(step.url)
        return
      }
      while (step.pending) {
        if (step.url) {
          setAddress(step.url)
          await browse(step.url)
        }
        step = await post({ wait: true })
      }
      await signedIn(body.response ? (sessionStorage.getItem(returnKey) ?? '') : '')
    },
    onSettled: () => setAddress(''),
  })
  const cancel = useMutation({ mutationFn: () => call(path, { method: 'DELETE' }), onMutate: () => act.reset() })
  const { mutate } = act
  const sent = useRef(false)
  useEffect(() => {
    const response = parseHash(location.hash).query.oidc
    if (!response || sent.current) return
    sent.current = true
    replace(href(['c', cluster.id, 'sign-in']))
    mutate({ response })
  }, [cluster.id, mutate])
  return { act, cancel, address }
}

function OpenID({ cluster, providers }: { cluster: Cluster; providers: IdentityProvider[] }) {
  const { act, cancel, address } = useOpenID(cluster)
  return (
    <>
      {providers.map(({ name, label }) => (
        <Button key={name} loading={act.isPending && (act.variables.identity ?? name) === name} onClick={() => act.mutate({ identity: name })}>{t('sso.with', { label })}</Button>
      ))}
      {act.isPending && address && (
        <div className="box row" role="status" style={{ margin: 0 }}>
          <span className="grow">{t('sso.waiting')} <a href={address} target="_blank" rel="noreferrer">{t('sso.open')}</a></span>
          <Button variant="default" onClick={() => cancel.mutate()}>{t('action.cancel')}</Button>
        </div>
      )}
      {act.isError && <Failed error={act.error} />}
    </>
  )
}

function Directory({ cluster, provider: { name, label } }: { cluster: Cluster; provider: IdentityProvider }) {
  const signedIn = useSignedIn(cluster)
  const [account, setAccount] = useState('')
  const [password, setPassword] = useState('')
  const act = useMutation({
    mutationFn: () => call(`clusters/${encodeURIComponent(cluster.id)}/sign-in`, { method: 'POST', body: { identity: name, account, password } }),
    onSuccess: async () => {
      setPassword('')
      await signedIn()
    },
  })
  const submit = (event: SyntheticEvent) => {
    event.preventDefault()
    if (!act.isPending) act.mutate()
  }
  return (
    <form aria-label={label} onSubmit={submit} style={stack}>
      <TextInput required label={t('sso.user', { label })} autoComplete="username" value={account} onChange={(event) => setAccount(event.currentTarget.value)} />
      <PasswordInput required label={t('sso.password', { label })} autoComplete="current-password" value={password} onChange={(event) => setPassword(event.currentTarget.value)} />
      {act.isError && <Failed error={act.error} />}
      <Button type="submit" loading={act.isPending}>{t('sso.with', { label })}</Button>
    </form>
  )
}
