// A rolling upgrade of all members. The cluster coordinates it, so the page may be closed.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may } from '../../api/role'
import type { Cluster, UpgradeBinary, UpgradeMember } from '../../api/types'
import { InterruptChoice } from '../../shared/nodes/Work'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { Failed, Shown } from '../../shared/ui/states'
import { bytes, t } from '../../text'
import { Obstacles } from './Obstacles'
import { MemberName, Progress } from './Progress'
import { inProgress, upgradeKey, uploadBinaries, useMembers, useUpgrade } from './queries'

export default function Upgrade({ cluster }: { cluster: Cluster }) {
  const upgrade = useUpgrade(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.upgrade')} help={t('upgrade.help')} />
      <Shown of={upgrade}>
        {(now) => (
          <>
            {now.state !== 'none' && <Progress cluster={cluster} now={now} />}
            {!inProgress(now) && <Idle cluster={cluster} />}
          </>
        )}
      </Shown>
    </div>
  )
}

function Idle({ cluster }: { cluster: Cluster }) {
  const members = useMembers(cluster.id)
  return (
    <Shown of={members}>
      {(all) => (
        <>
          <Obstacles members={all} />
          <Members members={all} />
          {may(cluster, 'admin') && <Release cluster={cluster} members={all} />}
        </>
      )}
    </Shown>
  )
}

function Members({ members }: { members: UpgradeMember[] }) {
  return (
    <Panel title={t('upgrade.members')}>
      <table className="plain">
        <thead><tr><th>{t('column.name')}</th><th>{t('column.version')}</th><th>{t('upgrade.platform')}</th><th>{t('upgrade.remote')}</th></tr></thead>
        <tbody>
          {members.toSorted((a, b) => a.name.localeCompare(b.name)).map((member) => (
            <tr key={member.id}>
              <td><MemberName of={member} /></td><td>{member.version || '–'}</td><td>{member.platform || '–'}</td>
              <td>{member.obstacle ? <span className="warn-text">{t('upgrade.impossible')}</span> : t('upgrade.possible')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}

const command = ['upgrade', '--cluster', 'FILE', '--wait']

function Release({ cluster, members }: { cluster: Cluster; members: UpgradeMember[] }) {
  const queries = useQueryClient()
  const [binaries, setBinaries] = useState<UpgradeBinary[]>([])
  const [progress, setProgress] = useState('')
  const [interrupt, setInterrupt] = useState(false)
  const [asked, setAsked] = useState(false)
  const upload = useMutation({
    mutationFn: () => uploadBinaries(cluster.id, setProgress),
    onSuccess: (added) => setBinaries((before) => [...new Map([...before, ...added].map((one) => [one.platform, one])).values()]),
    onSettled: () => setProgress(''),
  })
  const begin = useMutation({
    mutationFn: () => {
      const body = { binaries: binaries.map((one) => one.sha256), ...(interrupt && { interrupt }) }
      return api.beginClusterUpgrade(cluster.id, { body }, { headers: confirmed(cluster) })
    },
    onSuccess: (now) => queries.setQueryData(upgradeKey(cluster.id), now),
  })
  const platforms = [...new Set(members.map((member) => member.platform))].filter(Boolean)
  const blocked = members.some((member) => member.obstacle)
  const complete = platforms.every((platform) => binaries.some((one) => one.platform === platform))
  const action = t('upgrade.begin', { n: members.length })
  return (
    <Panel title={t('upgrade.release')}>
      {cluster.unsupported && <div className="box warn">{t('unsupported.next', { next: cluster.unsupported.next, version: cluster.unsupported.version })}</div>}
      <p className="quiet">{t('upgrade.release.help')}</p>
      <dl className="facts">
        {platforms.map((platform) => <Platform key={platform} name={platform} binary={binaries.find((one) => one.platform === platform)} />)}
      </dl>
      {cluster.unsupported ? <p>{t('unsupported.work')}</p> : <InterruptChoice checked={interrupt} onChange={setInterrupt} />}
      {upload.isError && <Failed error={upload.error} />}
      <div className="row wrap" style={{ marginTop: 'var(--sb-3)' }}>
        <Button variant="default" loading={progress !== ''} disabled={blocked} onClick={() => upload.mutate()}>{t('upgrade.choose')}</Button>
        <Button disabled={blocked || !complete || progress !== ''} onClick={() => { begin.reset(); setAsked(true) }}>{action}</Button>
        <span className="grow" role="status">{blocked ? t('upgrade.blocked') : progress}</span>
        {!blocked && <CopyCommand cluster={cluster} words={interrupt ? [...command, '--interrupt'] : command} />}
      </div>
      {asked && (
        <Confirm cluster={cluster} title={t('upgrade.ask')} action={action} busy={begin.isPending} onConfirm={() => begin.mutate()} onClose={() => setAsked(false)}>
          <p>{t('upgrade.ask.help')}</p>
          {begin.isError && <Failed error={begin.error} />}
        </Confirm>
      )}
    </Panel>
  )
}

function Platform({ name, binary }: { name: string; binary: UpgradeBinary | undefined }) {
  return (
    <>
      <dt>{name}</dt>
      <dd>{binary ? [binary.version, bytes(binary.size), t('upgrade.verified')].filter(Boolean).join(' · ') : <span className="quiet">{t('upgrade.needed')}</span>}</dd>
    </>
  )
}
