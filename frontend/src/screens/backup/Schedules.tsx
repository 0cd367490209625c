// The backup schedules, each with its state, its actions and its stored files.
import { Button, Loader } from '@mantine/core'
import { useState } from 'react'
import { useConnections } from '../../api/queries'
import { may } from '../../api/role'
import { type BackupSchedule, CauseCode, type Cluster } from '../../api/types'
import { ResumeSchedule } from '../../shared/backups/ResumeSchedule'
import { useFindingsOf } from '../../shared/health/useHealth'
import { ScheduleText } from '../../shared/jobs/words'
import { href } from '../../shared/router/router'
import { causeText, Explained, Original } from '../../shared/ui/Cause'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { newKindText } from '../../shared/ui/kinds'
import { Panel } from '../../shared/ui/Panel'
import { Failed, Shown } from '../../shared/ui/states'
import { Ago, At, In } from '../../shared/ui/time'
import { optionalText, t } from '../../text'
import { useRunSchedule, useSchedules } from './queries'
import { StoredFiles } from './StoredFiles'

interface Props {
  cluster: Cluster
  schedule: BackupSchedule
}

export function Schedules({ cluster }: { cluster: Cluster }) {
  const schedules = useSchedules(cluster.id)
  const create = schedules.data && may(cluster, 'admin') && <Button component="a" variant="default" href={href(['c', cluster.id, 'new', 'backup'])}>{newKindText('backup')}</Button>
  return (
    <Panel title={t('schedules.title')} actions={create}>
      <Shown of={schedules}>
        {(list) => list.length === 0
          ? <p className="quiet">{t('schedules.none')}</p>
          : list.map((one) => <Schedule key={one.name} cluster={cluster} schedule={one} />)}
      </Shown>
    </Panel>
  )
}

function Schedule({ cluster, schedule }: Props) {
  const { name, paused, running } = schedule
  const run = useRunSchedule(cluster, name)
  const writable = may(cluster, 'admin')
  const isLocal = useFindingsOf(cluster, 'backup').get(name)?.some((one) => one.condition === 'backup_local')
  return (
    <section aria-label={name} style={{ marginBottom: 'var(--sb-4)' }}>
      <div className="row wrap" style={{ marginBottom: 'var(--sb-2)' }}>
        <h3 className="grow"><a href={href(['c', cluster.id, 'd', 'backup', name])}>{name}</a></h3>
        <span className="row" role="status">
          {running && <><Loader size="xs" />{optionalText(`schedules.phase.${running.phase}`) ?? running.phase} <span className="quiet">{running.node}</span></>}
        </span>
        {writable && paused && <Resume cluster={cluster} schedule={schedule} />}
        {writable && !paused && <Button loading={run.isPending} disabled={running !== undefined} onClick={() => run.mutate()}>{t('schedules.run')}</Button>}
        <CopyCommand cluster={cluster} words={['backup', paused ? 'resume' : 'run', name]} />
      </div>
      {run.isError && <Failed error={run.error} />}
      <Problems cluster={cluster} schedule={schedule} />
      {isLocal && <div className="box warn"><strong>{t('health.title.backup_local', { name })}.</strong> {t('health.advice.backup_local')} {writable && <a href={href(['c', cluster.id, 'd', 'backup', name])}>{t('health.action.destination')}</a>}</div>}
      <Facts cluster={cluster} schedule={schedule} />
      <StoredFiles cluster={cluster} schedule={schedule} />
    </section>
  )
}

function Problems({ cluster, schedule: { connection, paused, error, test, last } }: Props) {
  return (
    <>
      {paused && <div className="box warn">{t('schedules.paused.help')}</div>}
      {error && <div className="box bad"><strong>{t('schedules.failed')}</strong> <Advice cluster={cluster} connection={connection} error={error} /></div>}
      {test?.error && (
        <div className={test.skipped ? 'box warn' : 'box bad'}>
          <Explained cause={{ code: test.skipped ? CauseCode.RestoreTestNoRoom : CauseCode.RestoreTestFailed }} text={test.error} />
        </div>
      )}
      {last?.warning && <div className="box warn"><Explained cause={{ code: CauseCode.BackupWarning }} text={last.warning} /></div>}
    </>
  )
}

/** A failed run stores only text, so the advice follows the current state of the schedule's connection. */
function Advice({ cluster, connection, error }: { cluster: Cluster; connection: string; error: string }) {
  const current = useConnections(cluster.id).data?.find((one) => one.name === connection)
  const cause = current?.state === 'down' ? causeText(current.cause) : undefined
  return (
    <>
      {current?.enabled === false ? t('schedules.connectionDisabled', { name: connection }) : cause ?? t('schedules.failed.help')}
      <div><a href={href(['c', cluster.id, 'd', 'outgoing', connection])}>{t('cause.openConnection', { name: connection })}</a></div>
      <Original text={error} />
    </>
  )
}

function Facts({ cluster, schedule: { connection, path, cron, zone, keep, next, paused, last, test } }: Props) {
  return (
    <dl className="facts">
      <dt>{t('schedules.destination')}</dt>
      <dd><a href={href(['c', cluster.id, 'd', 'outgoing', connection])}>{connection}</a>{path && ` · ${path}`} · {t('schedules.keep', { n: keep })}</dd>
      <dt>{t('schedules.next')}</dt>
      <dd>{next ? <><In at={next} /> · <At at={next} /></> : t(paused ? 'schedules.paused' : 'schedules.disabled')} · <ScheduleText when={cron} /> ({zone})</dd>
      <dt>{t('schedules.last')}</dt>
      <dd><Ago at={last?.at} /></dd>
      <dt>{t('schedules.test')}</dt>
      <dd><Ago at={test?.at} />{test && !test.error && ` · ${t('schedules.test.passed')}`}</dd>
    </dl>
  )
}

function Resume({ cluster, schedule: { name } }: Props) {
  const [asked, setAsked] = useState(false)
  return (
    <>
      <Button onClick={() => setAsked(true)}>{t('schedules.resume')}</Button>
      {asked && <ResumeSchedule cluster={cluster} name={name} onClose={() => setAsked(false)} />}
    </>
  )
}
