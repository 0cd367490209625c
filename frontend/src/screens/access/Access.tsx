// One's own access: what one may do, what not and why, how to ask for it, and one's password.
import { Button, PasswordInput, Select, Textarea } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { useMe } from '../../api/queries'
import { may } from '../../api/role'
import { abilities, higher, refusal } from '../../api/abilities'
import type { Cluster, Role } from '../../api/types'
import { CodeInput } from '../../shared/secondFactor/CodeInput'
import { commandLine } from '../../shared/ui/command'
import { copyText } from '../../shared/ui/copy'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { faultSentence } from '../../shared/ui/faults'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Failed, Shown } from '../../shared/ui/states'
import { At } from '../../shared/ui/time'
import { roleName, t } from '../../text'
import { SecondFactor, useSecondFactor } from './SecondFactor'

export default function Access({ cluster }: { cluster: Cluster }) {
  const me = useMe(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.access')} help={t('access.help')} />
      <Shown of={me}>
        {(who) => (
          <>
            <dl className="facts">
              <dt>{t('column.account')}</dt><dd>{who.account}</dd>
              <dt>{t('account.role')}</dt><dd><strong>{roleName(who.role)}</strong> · {t(`role.${who.role}`)}</dd>
              <dt>{t('access.ends')}</dt><dd>{who.expires ? <At at={who.expires} /> : t('access.never')}</dd>
            </dl>
            <Abilities cluster={{ ...cluster, role: who.role }} />
            {higher(who.role).length > 0 && !who.identity && <Ask key={who.role} cluster={cluster} account={who.account} role={who.role} />}
            {who.identity && <p className="quiet">{t('sso.managed', { name: who.identity })}</p>}
            {who.account !== 'local' && !who.identity && !cluster.read_only && may(cluster, 'viewer') && <Password key={who.account} cluster={cluster} account={who.account} />}
            <SecondFactor cluster={cluster} account={who.account} />
          </>
        )}
      </Shown>
    </div>
  )
}

function Abilities({ cluster }: { cluster: Cluster }) {
  return (
    <>
      <h2>{t('access.what')}</h2>
      <table className="plain" aria-label={t('access.what')}>
        <thead><tr><th>{t('access.what')}</th><th>{t('access.you')}</th><th>{t('access.needs')}</th><th>{t('access.why')}</th></tr></thead>
        <tbody>
          {abilities.map((one) => {
            const why = refusal(one, cluster)
            return (
              <tr key={one.id} data-off={why || undefined}>
                <td>{t(`can.${one.id}`)}</td>
                <td><span style={{ color: why ? 'var(--sb-down)' : 'var(--sb-up)' }}>{why ? t('access.no') : t('access.yes')}</span></td>
                <td>{roleName(one.role)}</td>
                <td className="quiet">{why === 'role' ? t('access.why.role', { role: roleName(one.role), have: roleName(cluster.role) }) : why === 'readOnly' ? t('access.why.readOnly') : ''}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
    </>
  )
}

function Ask({ cluster, account, role }: { cluster: Cluster; account: string; role: Role }) {
  const offered = higher(role)
  const [wanted, setWanted] = useState<Role>(offered[0] ?? 'admin')
  const [why, setWhy] = useState('')
  const more = abilities.filter((one) => one.role === wanted).map((one) => '- ' + t(`can.${one.id}`)).join('\n')
  const text = t('access.text', { account, wanted: roleName(wanted), have: roleName(role), cluster: cluster.name, url: cluster.url ?? cluster.urls[0] ?? '', more, why: why.trim() || '…', command: commandLine(cluster, ['accounts', 'role', account, wanted]) })
  return (
    <>
      <h2>{t('access.ask')}</h2>
      <div className="form">
        <Select w={200} label={t('access.wanted')} data={offered.map((one) => ({ value: one, label: roleName(one) }))} allowDeselect={false} value={wanted} onChange={(value) => setWanted((value ?? 'admin') as Role)} />
        <Textarea label={t('access.reason')} value={why} onChange={(event) => setWhy(event.currentTarget.value)} />
        <pre className="yaml" tabIndex={0} aria-label={t('access.ask')} style={{ whiteSpace: 'pre-wrap' }}>{text}</pre>
        <div><Button variant="default" onClick={() => void copyText(text)}>{t('access.copy')}</Button></div>
      </div>
    </>
  )
}

function Password({ cluster, account }: { cluster: Cluster; account: string }) {
  const enrolled = useSecondFactor(cluster.id, account).data?.enrolled
  const [value, setValue] = useState({ current: '', password: '', again: '', code: '' })
  const act = useMutation({
    mutationFn: () => api.changePassword(cluster.id, { body: { current: value.current, password: value.password, ...(value.code && { code: value.code }) } }),
    onSuccess: () => {
      setValue({ current: '', password: '', again: '', code: '' })
      notify(t('access.changed'))
    },
  })
  const faults = act.isError ? (problemOf(act.error).errors ?? []) : []
  const fault = (pointer: string) => faults.filter((one) => one.pointer === pointer).map((one) => faultSentence(one))[0]
  const field = (name: keyof typeof value, label: string, autoComplete: string, error?: string) => (
    <PasswordInput label={label} autoComplete={autoComplete} value={value[name]} error={error} onChange={(event) => setValue({ ...value, [name]: event.currentTarget.value })} />
  )
  const differ = value.again !== '' && value.again !== value.password
  return (
    <>
      <h2>{t('access.password')}</h2>
      <p className="quiet">{t('access.password.help')}</p>
      <form className="form" style={{ maxWidth: 380 }} onSubmit={(event) => { event.preventDefault(); act.mutate() }}>
        {field('current', t('access.current'), 'current-password', fault('/current'))}
        {field('password', t('access.new'), 'new-password', fault('/password'))}
        {field('again', t('access.again'), 'new-password', differ ? t('passphrase.differ') : undefined)}
        {enrolled && <CodeInput value={value.code} error={fault('/code')} onChange={(code) => setValue({ ...value, code })} />}
        {act.isError && faults.length === 0 && <Failed error={act.error} />}
        <div className="row"><Button type="submit" loading={act.isPending} disabled={!value.current || !value.password || value.again !== value.password}>{t('access.change')}</Button><CopyCommand cluster={cluster} words={['accounts', 'password']} /></div>
      </form>
    </>
  )
}
