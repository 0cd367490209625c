// The first step: a pasted link, or a host from the local network together with its code.
import { Button, Checkbox, Loader, Textarea, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, SetupHost, WaitingHost } from '../../api/types'
import { ShellLine } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import { describeHost, inspectHost, useWaitingHosts } from './queries'

type OnChoose = (chosen: { link: string; host: SetupHost }) => void

const useConnect = (onChoose: OnChoose, via?: Cluster) =>
  useMutation({ gcTime: 0, mutationFn: (link: string) => (via ? inspectHost(via, link) : describeHost(link)), onSuccess: (host, link) => onChoose({ link, host }) })

export function ChooseHost({ link, via, onLink, onChoose }: { link: string; via: Cluster | undefined; onLink: (link: string) => void; onChoose: OnChoose }) {
  const connect = useConnect(onChoose, via)
  return (
    <>
      <form className="form" onSubmit={(event) => { event.preventDefault(); connect.mutate(link.trim()) }}>
        <div className="quiet">{t('setup.help')}</div>
        <ShellLine line="sudo signalbox setup --link" />
        <Textarea
          label={t('setup.link')} placeholder="signalbox://setup?…" minRows={3} autoFocus value={link} spellCheck={false} styles={{ input: { fontFamily: 'var(--sb-mono)' } }}
          onChange={(event) => { onLink(event.currentTarget.value); connect.reset() }}
        />
        {connect.isError && <Failed error={connect.error} />}
        <div className="row"><Button type="submit" loading={connect.isPending} disabled={link.trim() === ''}>{t('setup.continue')}</Button></div>
      </form>
      {!via && <Discovered onChoose={onChoose} />}
    </>
  )
}

function Discovered({ onChoose }: { onChoose: OnChoose }) {
  const found = useWaitingHosts()
  return (
    <section aria-label={t('setup.found')}>
      <h2>{t('setup.found')}</h2>
      {found.isError && <Failed error={found.error} />}
      {found.data?.map((one) => <Announced key={one.link} host={one} onChoose={onChoose} />)}
      {found.data?.length === 0 && !found.isFetching && <p className="quiet">{t('setup.found.none')}</p>}
      <div className="row" role="status">
        {found.isFetching ? <><Loader size="xs" type="dots" /><span className="quiet">{t('found.look')}</span></> : <Button variant="default" onClick={() => void found.refetch()}>{t('found.again')}</Button>}
      </div>
    </section>
  )
}

/** An announcement is not authenticated, so the code is sent only after the fingerprint was compared. */
function Announced({ host, onChoose }: { host: WaitingHost; onChoose: OnChoose }) {
  const [open, setOpen] = useState(false)
  const [code, setCode] = useState('')
  const [compared, setCompared] = useState(false)
  const connect = useConnect(onChoose)
  const ready = compared && code.trim() !== ''
  return (
    <article className="box" aria-label={host.name}>
      <div className="row wrap">
        <span className="grow cut"><strong>{host.name}</strong> <span className="quiet">{t('found.from')} {host.from}</span></span>
        {!open && <Button variant="default" onClick={() => setOpen(true)}>{t('found.take')}</Button>}
      </div>
      <dl className="facts" style={{ margin: 'var(--sb-2) 0 0' }}><dt>{t('add.fingerprint')}</dt><dd className="mono">{host.fingerprint}</dd></dl>
      {open && (
        <form className="form" style={{ padding: 'var(--sb-3) 0 0' }} onSubmit={(event) => { event.preventDefault(); if (ready) connect.mutate(`${host.link}&code=${encodeURIComponent(code.trim())}`) }}>
          <TextInput label={t('setup.code')} description={t('setup.code.help')} placeholder="XXXX-XXXX-XXXX" autoFocus autoComplete="off" spellCheck={false} value={code} onChange={(event) => setCode(event.currentTarget.value)} />
          <Checkbox label={t('setup.compared')} checked={compared} onChange={(event) => setCompared(event.currentTarget.checked)} />
          {connect.isError && <Failed error={connect.error} />}
          <div className="row"><Button type="submit" loading={connect.isPending} disabled={!ready}>{t('setup.continue')}</Button></div>
        </form>
      )}
    </article>
  )
}
