// The operational database: how it is, a check of it, and its move to another one.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may, sees } from '../../api/role'
import { useStatus } from '../../api/status'
import { CauseCode, type CheckReport, type Cluster, type Finding, type Status } from '../../api/types'
import { databaseLabel } from '../../shared/form/choices'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Failed, Shown } from '../../shared/ui/states'
import { StateBadge } from '../../shared/ui/Status'
import { For } from '../../shared/ui/time'
import { number, t } from '../../text'
import { Comparison } from './Comparison'
import { CopyODB } from './CopyODB'
import { Members } from './Members'
import { mergeCounts } from './mergeCounts'
import { checkODB } from './queries'

export default function Odb({ cluster }: { cluster: Cluster }) {
  const status = useStatus(cluster.id)
  const check = useMutation({ mutationFn: () => checkODB(cluster.id), onSuccess: () => void status.refetch() })
  const looks = sees(cluster, 'admin')
  return (
    <div className="page">
      <PageHeader title={t('place.odb')} help={t('odb.help')} />
      <Shown of={status}>
        {(now) => (
          <>
            <Behind cluster={cluster} status={now} />
            {now.odb.state === 'down' && <div className="box bad" role="alert"><strong>{t('odb.away')}</strong> <Explained cause={now.odb.cause} text={now.odb.error} /></div>}
            {now.odb.state === 'read-only' && <div className="box bad" role="alert"><Explained cause={now.odb.cause} text={now.odb.error} /></div>}
            <dl className="facts">
              <dt>{t('column.state')}</dt><dd><StateBadge state={now.odb.state} /> <For at={now.odb.since} /></dd>
              <dt>{t('column.kind')}</dt><dd>{databaseLabel(now.odb.kind)}</dd>
              <dt>{t('odb.where')}</dt><dd><code>{now.odb.where}</code></dd>
              <dt>{t('column.revision')}</dt><dd>{number(now.revision)}</dd>
              {check.data && <Facts of={check.data} />}
            </dl>
            {now.odb_group && <Members cluster={cluster} status={now} group={now.odb_group} />}
            {now.odb_group && <Comparison cluster={cluster} status={now} comparison={now.odb_group.comparison} />}
          </>
        )}
      </Shown>
      {looks && (
        <>
          <h2>{t('odb.check')}</h2>
          <p className="quiet">{t('odb.check.help')}</p>
          <div className="toolbar"><Button variant="default" loading={check.isPending} onClick={() => check.mutate()}>{t('odb.check.go')}</Button><CopyCommand cluster={cluster} words={['odb', 'check']} /></div>
          {check.isError && <Failed error={check.error} retry={() => check.mutate()} />}
          {check.data && <Findings of={check.data} />}
        </>
      )}
      {may(cluster, 'admin') && <CopyODB cluster={cluster} />}
      {looks && <Reopen />}
    </div>
  )
}

const ms = (nanoseconds: number) => `${number(nanoseconds / 1e6, Math.abs(nanoseconds) < 1e6 ? 3 : 1)} ms`

function Facts({ of }: { of: CheckReport }) {
  return (
    <>
      {of.version && <><dt>{t('column.version')}</dt><dd>{of.version}</dd></>}
      <dt>{t('odb.schema')}</dt><dd>{of.schema === of.knows ? number(of.schema) : t('odb.schema.other', { n: of.schema, knows: of.knows })}</dd>
      <dt>{t('odb.latency')}</dt><dd>{ms(of.latency)}</dd>
      <dt>{t('odb.clock')}</dt><dd>{ms(of.clock_away)}</dd>
      {of.tables && <><dt>{t('odb.rows')}</dt><dd>{t('odb.rows.in', { n: of.tables.length, rows: number(of.tables.reduce((sum, one) => sum + one.rows, 0)) })}</dd></>}
    </>
  )
}

const levels = ['fault', 'warning', 'ok'] as const
const colours: Record<string, string> = { fault: 'var(--sb-down)', warning: 'var(--sb-unknown)', ok: 'var(--sb-up)' }

function Findings({ of }: { of: CheckReport }) {
  const worst = levels.find((level) => of.findings.some((one) => one.level === level)) ?? 'ok'
  return (
    <>
      <div className={`box ${worst === 'fault' ? 'bad' : worst === 'warning' ? 'warn' : 'good'}`} role="status"><strong>{t(`odb.worst.${worst}`)}</strong></div>
      <table className="plain" aria-label={t('odb.check')}>
        <thead><tr><th>{t('odb.level')}</th><th>{t('odb.what')}</th><th>{t('odb.found')}</th><th>{t('odb.do')}</th></tr></thead>
        <tbody>
          {[...of.findings].sort((a, b) => rank(a.level) - rank(b.level)).map((one, i) => (
            <tr key={i}><td style={{ color: colours[one.level], fontWeight: 600 }}>{t(`odb.level.${one.level as (typeof levels)[number]}`)}</td><td>{one.check}</td><td>{one.message}</td><td>{one.do}</td></tr>
          ))}
        </tbody>
      </table>
      {of.tables && (
        <details className="fold"><summary>{t('odb.tables', { n: of.tables.length })}</summary>
          <table className="plain"><tbody>{of.tables.map((one) => <tr key={one.table}><td><code>{one.table}</code></td><td className="right">{number(one.rows)}</td></tr>)}</tbody></table>
        </details>
      )}
    </>
  )
}

const rank = (level: string) => levels.indexOf(level as (typeof levels)[number])

function Behind({ cluster, status }: { cluster: Cluster; status: Status }) {
  const queries = useQueryClient()
  const [asked, setAsked] = useState(false)
  const findings = (status.health?.findings ?? []).filter((one) => one.cause?.code === CauseCode.ODBBehind || one.cause?.code === CauseCode.ReplicaMerged)
  const behind = status.odb.state === 'behind' || findings.some((one) => one.kind !== 'node')
  const act = useMutation({
    mutationFn: () => api.acceptODB(cluster.id, {}, { headers: confirmed(cluster) }),
    onSuccess: (done) => {
      notify(behind ? t('odb.accepted', { revision: done.revision, was: done.was }) : t('odb.merged.closed'))
      setAsked(false)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    },
  })
  if (!behind && findings.length === 0) return null
  const action = t(behind ? 'odb.accept' : 'odb.merged.close')
  return (
    <div className="box bad" role="alert">
      <strong>{t(behind ? 'odb.behind' : 'odb.merged')}</strong> {findings.length === 0 && status.odb.error}
      {behind
        ? findings.map((one) => <p key={`${one.rule}/${one.kind}/${one.name}`}>{one.name}: {one.detail}</p>)
        : <Merged cluster={cluster} findings={findings} />}
      <p>{t(behind ? 'odb.behind.help' : 'odb.merged.help')}</p>
      {may(cluster, 'admin') && <div className="row"><Button color="red" onClick={() => setAsked(true)}>{action}</Button><CopyCommand cluster={cluster} words={['odb', 'accept']} /></div>}
      {asked && (
        <Confirm cluster={cluster} title={action} action={action} busy={act.isPending} onConfirm={() => act.mutate()} onClose={() => setAsked(false)}>
          <p>{t(behind ? 'odb.accept.help' : 'odb.merged.confirm')}</p>
          {act.isError && <Failed error={act.error} />}
        </Confirm>
      )}
    </div>
  )
}

function Merged({ cluster, findings }: { cluster: Cluster; findings: readonly Finding[] }) {
  return (
    <>
      <ul>{mergeCounts(findings).map(([key, n]) => <li key={key}>{t(key)}: {number(n)}</li>)}</ul>
      <div className="row">
        {sees(cluster, 'support') && <a href={href(['c', cluster.id, 'messages'], { unresolved: 'true' })}>{t('odb.merged.deadLetters')}</a>}
        {sees(cluster, 'admin') && <a href={href(['c', cluster.id, 'audit'], { action: 'mergeReplica' })}>{t('place.audit')}</a>}
      </div>
    </>
  )
}

/** What works only on a database that no node uses, as a command. */
function Reopen() {
  return (
    <details className="fold" style={{ marginTop: 'var(--sb-4)' }}>
      <summary>{t('odb.reopen')}</summary>
      <p className="quiet">{t('odb.reopen.help')}</p>
      <div style={{ maxWidth: 760 }}><CopyCommand open words={['odb', 'reopen', '--odb', 'DSN', '--yes']} /></div>
    </details>
  )
}
