// Certificates and keys: what ends when, and the change of the keys of gossip and of secrets.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useEffect, useMemo, useRef, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may } from '../../api/role'
import type { Certificate, Cluster, ConfiguredCertificate, Rotation, SecretPlace, Secrets } from '../../api/types'
import { objectAt } from '../../shared/health/action'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { href, replace, type Route } from '../../shared/router/router'
import { Original, ServerText } from '../../shared/ui/Cause'
import { Confirm } from '../../shared/ui/Confirm'
import { copyText } from '../../shared/ui/copy'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { definitionLabel } from '../../shared/ui/kinds'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Failed, Loading, Shown } from '../../shared/ui/states'
import { Tabs } from '../../shared/ui/Tabs'
import { At } from '../../shared/ui/time'
import { number, relativeSpan, t } from '../../text'
import { useCertificates, useGossipKeys, useSecrets } from './queries'

export default function Keys({ cluster, route }: { cluster: Cluster; route: Route }) {
  const tab = route.query.tab === 'gossip' || route.query.tab === 'secrets' ? route.query.tab : 'certificates'
  return (
    <div className="page full">
      <PageHeader title={t('place.keys')} help={t('keys.help')} command={tab === 'certificates' && { cluster, words: ['certificates'] }} />
      <Tabs label={t('place.keys')} now={tab} tabs={[['certificates', t('keys.certificates')], ['gossip', t('keys.gossip')], ['secrets', t('keys.secrets')]]} onTab={(next) => replace(href(['c', cluster.id, 'keys'], { tab: next === 'certificates' ? undefined : next }))} />
      {tab === 'certificates' && <Certificates cluster={cluster} />}
      {tab === 'gossip' && <Gossip cluster={cluster} />}
      {tab === 'secrets' && <Sealing cluster={cluster} />}
    </div>
  )
}

const day = 86_400_000
const left = (cert: Pick<Certificate, 'until'>) => Date.parse(cert.until) - Date.now()

/** An end that is near is bad; one that is put off in time by itself is near only when that did not happen. */
function End({ of, renews }: { of: Pick<Certificate, 'until'>; renews?: string | undefined }) {
  const rest = left(of)
  const bad = renews === undefined ? rest < 30 * day : Date.parse(renews) + day < Date.now()
  return <span style={bad ? { color: 'var(--sb-down)', fontWeight: 600 } : {}}><At at={of.until} /> · {rest < 0 ? t('keys.over') : t('keys.in', { span: relativeSpan(rest / 1000) })}</span>
}

function Certificates({ cluster }: { cluster: Cluster }) {
  const all = useCertificates(cluster.id)
  return (
    <div style={{ overflow: 'auto', paddingBottom: 'var(--sb-5)' }} tabIndex={-1}>
      <Shown of={all}>
        {({ authority, nodes, configured }) => (
          <>
            <h2 style={{ marginTop: 0 }}>{t('keys.authority')}</h2>
            <dl className="facts">
              <dt>{t('column.name')}</dt><dd>{authority.subject}</dd>
              <dt>{t('keys.fingerprint')}</dt><dd><code>sha256:{authority.sha256}</code> <button type="button" className="link" onClick={() => void copyText('sha256:' + authority.sha256)}>{t('action.copy')}</button></dd>
              <dt>{t('keys.pinned')}</dt><dd>{cluster.fingerprint.replace(/^sha256:/, '') === authority.sha256 ? <span style={{ color: 'var(--sb-up)' }}>{t('keys.pinned.yes')}</span> : <span style={{ color: 'var(--sb-down)' }}>{t('keys.pinned.no')}</span>}</dd>
              <dt>{t('keys.end')}</dt><dd><End of={authority} /></dd>
            </dl>
            <h2>{t('keys.ofNodes')}</h2>
            <table className="plain" aria-label={t('keys.ofNodes')}>
              <thead><tr><th>{t('column.node')}</th><th>{t('keys.port')}</th><th>{t('keys.end')}</th><th>{t('keys.renewal')}</th><th>{t('keys.serial')}</th></tr></thead>
              <tbody>
                {nodes.flatMap((node) => [
                  node.error && <tr key={node.node + '!'}><td>{node.node}</td><td colSpan={4} className="bad">{t('status.unreachable')}<Original text={node.error} /></td></tr>,
                  node.control && <tr key={node.node + 'c'}><td>{node.node}</td><td>{t('keys.control')}</td><td><End of={node.control} renews={node.renews} /></td><td>{node.renews && t('keys.renews', { span: relativeSpan(Math.max(0, Date.parse(node.renews) - Date.now()) / 1000) })}</td><td><code title={(node.control.hosts ?? []).join(', ')}>{node.control.serial}</code></td></tr>,
                  ...(node.serves ?? (node.traffic ? [node.traffic] : [])).map((one) => (
                    <tr key={node.node + one.sha256}><td>{node.node}</td><td>{t('keys.traffic')}: {(one.hosts ?? []).join(', ')}</td><td><End of={one} renews={one.automatic ? one.until : undefined} /></td><td>{t(one.automatic ? 'certificate.auto.state.active' : 'keys.yours')}{one.source && <>: <code>{one.source}</code></>}</td><td><code>{one.serial}</code></td></tr>
                  )),
                ])}
              </tbody>
            </table>
            <p style={{ marginTop: 'var(--sb-3)' }} className="quiet small">{t('keys.plain')}</p>
            {configured && <Configured cluster={cluster} all={configured} served={nodes.flatMap((node) => node.serves ?? [])} />}
          </>
        )}
      </Shown>
    </div>
  )
}

const unusedReasons = ['disabled', 'revoked', 'superseded'] as const

function Expiry({ of: { until, unused } }: { of: ConfiguredCertificate }): ReactNode {
  if (until && !unused) return <End of={{ until }} />
  const reason = unusedReasons.find((one) => one === unused)
  return <span className="quiet">{until ? <At at={until} /> : t('keys.never')}{reason && ` · ${t(`keys.unused.${reason}`)}`}</span>
}

/** Whether a certificate is part of another one's chain. Its expiry is then not that of its definition's own certificate. */
function isIssuer(one: ConfiguredCertificate, all: readonly ConfiguredCertificate[], served: readonly Certificate[]): boolean {
  const inField = all.filter((other) => other.kind === one.kind && other.name === one.name && other.field === one.field)
  const own = served.filter(({ source }) => source === one.field || (one.field === 'certificate' && source === `${one.kind}/${one.name}`))
  return [...inField, ...own].some((other) => other.issuer === one.subject && other.subject !== one.subject)
}

function Configured({ cluster, all, served }: { cluster: Cluster; all: ConfiguredCertificate[]; served: Certificate[] }): ReactNode {
  return (
    <>
      <h2>{t('keys.configured')}</h2>
      <table className="plain" aria-label={t('keys.configured')} style={{ marginBottom: 'var(--sb-3)' }}>
        <thead><tr><th>{t('column.name')}</th><th>{t('keys.field')}</th><th>{t('keys.subject')}</th><th>{t('keys.end')}</th><th>{t('keys.serial')}</th></tr></thead>
        <tbody>
          {all.map((one) => (
            <tr key={[one.kind, one.name, one.field, one.fingerprint, one.until].join(' ')}>
              <td><a href={objectAt(cluster.id, one.kind, one.name)}>{isIssuer(one, all, served) ? t('keys.issuerOf', { name: definitionLabel(one) }) : definitionLabel(one)}</a></td>
              <td><code>{one.field}</code> {one.nodes && t('keys.onNodes', { names: one.nodes.join(', ') })}</td>
              <td>{one.subject}</td>
              <td><Expiry of={one} /></td>
              <td><code title={one.fingerprint}>{one.serial}</code></td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

function Gossip({ cluster }: { cluster: Cluster }) {
  const queries = useQueryClient()
  const nodes = useGossipKeys(cluster.id)
  const [asked, setAsked] = useState(false)
  const act = useMutation({
    mutationFn: () => api.rotateGossipKeys(cluster.id, {}, { headers: confirmed(cluster) }),
    onSuccess: (done) => {
      setAsked(false)
      notify(done.complete ? t('gossip.done', { key: done.key }) : t('gossip.half', { key: done.key }), !done.complete)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'gossip-keys'] })
    },
  })
  return (
    <div style={{ overflow: 'auto', paddingBottom: 'var(--sb-5)' }} tabIndex={-1}>
      <p>{t('gossip.help')}</p>
      <div className="toolbar">{may(cluster, 'admin') && <Button onClick={() => { act.reset(); setAsked(true) }}>{t('gossip.go')}</Button>}<CopyCommand cluster={cluster} words={['gossip-keys', may(cluster, 'admin') && 'rotate']} /></div>
      {act.data && !act.data.complete && <div className="box warn" role="alert">{t('gossip.half', { key: act.data.key })}</div>}
      <Shown of={nodes}>
        {(rows) => {
          const one = new Set(rows.flatMap((row) => row.keys ?? [])).size === 1 && rows.every((row) => !row.error)
          return (
            <>
              <div className={'box ' + (one ? 'good' : 'warn')} role="status">{one ? t('gossip.one') : t('gossip.several')}</div>
              <table className="plain" aria-label={t('keys.gossip')}>
                <thead><tr><th>{t('column.node')}</th><th>{t('gossip.keys')}</th><th>{t('gossip.note')}</th></tr></thead>
                <tbody>{rows.map((row) => <tr key={row.name}><td>{row.name}</td><td><code>{(row.keys ?? []).join(', ')}</code></td><td className="bad">{row.error}</td></tr>)}</tbody>
              </table>
            </>
          )
        }}
      </Shown>
      {asked && (
        <Confirm cluster={cluster} title={t('gossip.go')} action={t('gossip.go')} busy={act.isPending} onConfirm={() => act.mutate()} onClose={() => setAsked(false)}>
          <p>{t('gossip.confirm')}</p>
          {act.isError && <Failed error={act.error} />}
        </Confirm>
      )}
    </div>
  )
}

function Sealing({ cluster }: { cluster: Cluster }) {
  const secrets = useSecrets(cluster.id)
  const [asked, setAsked] = useState<'rotate' | 'forget'>()
  return (
    <>
      <Shown of={secrets}>
        {(found) => (
          <>
            <SealKeys of={found} />
            {found.rotating && <div className="box warn" role="status">{t('sealing.begun')}</div>}
            {may(cluster, 'admin') && (
              <div className="toolbar">
                <Button onClick={() => setAsked('rotate')}>{found.rotating ? t('sealing.resume') : t('sealing.go')}</Button>
                {found.keys.length > 1 && <Button variant="default" onClick={() => setAsked('forget')}>{t('sealing.forget')}</Button>}
                <CopyCommand cluster={cluster} words={['secrets', 'rotate']} />
              </div>
            )}
            <Places cluster={cluster} of={found} />
          </>
        )}
      </Shown>
      {asked === 'rotate' && <Rotate cluster={cluster} onClose={() => setAsked(undefined)} />}
      {asked === 'forget' && <Forget cluster={cluster} onClose={() => setAsked(undefined)} />}
    </>
  )
}

function SealKeys({ of }: { of: Secrets }) {
  return (
    <table className="plain" aria-label={t('keys.secrets')} style={{ marginBottom: 'var(--sb-3)' }}>
      <thead><tr><th>{t('sealing.key')}</th><th>{t('column.state')}</th><th className="right">{t('sealing.seals')}</th></tr></thead>
      <tbody>{of.keys.map((key) => <tr key={key.id}><td><code>{key.id}</code></td><td>{key.missing ? <span className="bad">{t('sealing.missing')}</span> : key.primary ? t('sealing.primary') : t('sealing.old')}</td><td className="right">{number(key.secrets)}</td></tr>)}</tbody>
    </table>
  )
}

const placeId = (row: SecretPlace) => `${row.kind}/${row.name}${row.pointer}`
const schemeText = (scheme: string) => (scheme === 'sealed' ? t('sealing.encrypted') : scheme)
const placeText = (row: SecretPlace) => `${placeId(row)} ${schemeText(row.scheme)} ${row.ref ?? ''} ${row.key ?? ''}`

function Places({ cluster, of }: { cluster: Cluster; of: Secrets }) {
  const columns = useMemo((): ShownColumn<SecretPlace>[] => [
    { id: 'name', title: t('column.name'), standard: true, value: (row) => definitionLabel(row) },
    { id: 'pointer', title: t('diff.place'), standard: true, width: 160, value: (row) => row.pointer },
    { id: 'scheme', title: t('sealing.scheme'), standard: true, width: 110, options: ['sealed', 'env', 'file', 'cred'].map(schemeText), value: (row) => schemeText(row.scheme) },
    { id: 'ref', title: t('sealing.ref'), standard: true, value: (row) => row.ref ?? row.key, show: (row) => <code>{row.ref ?? row.key}</code> },
  ], [])
  return <DataTable name="secrets" label={t('keys.secrets')} rows={of.secrets} columns={columns} id={placeId} text={placeText} open={(row) => href(['c', cluster.id, 'd', row.kind, row.name])} empty={<Blank title={t('sealing.none')} />} />
}

function Rotate({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const queries = useQueryClient()
  const [now, setNow] = useState<Rotation>()
  const stopped = useRef(false)
  // Another screen: the rest is done by whoever resumes it.
  useEffect(() => () => { stopped.current = true }, [])
  const act = useMutation({
    mutationFn: async () => {
      for (let key = ''; !stopped.current;) {
        const part = await api.rotateKeys(cluster.id, { body: key ? { key } : {} }, { headers: confirmed(cluster) })
        setNow(part)
        if (part.finished) return part
        key = part.key
      }
      return undefined
    },
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
    onSuccess: (done) => {
      if (!done) return
      notify(t('sealing.done', { n: done.total }), done.failed.length > 0)
      if (done.failed.length === 0) onClose()
    },
  })
  return (
    <Confirm cluster={cluster} title={t('sealing.go')} action={t('sealing.go')} busy={act.isPending} ready={!now?.finished} onConfirm={() => { stopped.current = false; act.mutate() }} onClose={() => { stopped.current = true; onClose() }}>
      <p>{t('sealing.confirm')}</p>
      {now && <div role="status"><progress max={Math.max(now.total, 1)} value={now.done} aria-label={t('sealing.go')} style={{ width: '100%' }} /> {t('sealing.progress', { done: number(now.done), n: now.total })}</div>}
      {now && now.failed.length > 0 && <div className="box bad" role="alert"><strong>{t('sealing.failed', { n: now.failed.length })}</strong><ul>{now.failed.map((one) => <li key={one.kind + one.name}>{definitionLabel(one)}: <ServerText text={one.reason} /></li>)}</ul></div>}
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}

function Forget({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const queries = useQueryClient()
  const dry = useMutation({ mutationFn: () => api.forgetKeys(cluster.id, { body: { dry_run: true } }) })
  const asked = useRef(false)
  if (!asked.current) {
    asked.current = true
    queueMicrotask(() => dry.mutate())
  }
  const act = useMutation({
    mutationFn: () => api.forgetKeys(cluster.id, { body: {} }, { headers: confirmed(cluster) }),
    onSuccess: (done) => {
      notify(t('sealing.forgotten', { n: done.keys.length }))
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
  })
  return (
    <Confirm cluster={cluster} title={t('sealing.forget')} action={t('sealing.forget')} busy={act.isPending} ready={dry.isSuccess && dry.data.keys.length > 0} aside={<CopyCommand cluster={cluster} words={['secrets', 'rotate', '--forget-old']} />} onConfirm={() => act.mutate()} onClose={onClose}>
      <p>{t('sealing.forget.help')}</p>
      {dry.isPending && <Loading />}
      {dry.isError && <Failed error={dry.error} retry={() => dry.mutate()} />}
      {dry.data?.keys.map((key) => <div key={key.id} className={'box ' + (key.first ? 'warn' : '')}><code>{key.id}</code> {key.first ? t('sealing.needed', { first: key.first, last: key.last ?? key.first }) : t('sealing.unneeded')}</div>)}
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}
