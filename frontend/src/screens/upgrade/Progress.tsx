// The progress or the result of the latest cluster upgrade, member by member.
import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster, ClusterUpgrade, UpgradeStep } from '../../api/types'
import { WorkList } from '../../shared/nodes/Work'
import { Original } from '../../shared/ui/Cause'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { At, For } from '../../shared/ui/time'
import { bytes, type Key, t } from '../../text'
import { inProgress } from './queries'

const tones: Record<string, string> = { done: 'good', failed: 'bad', rejected: 'warn', rolling_back: 'warn', rolled_back: 'warn' }

/** The member states of a successful upgrade, in order. */
const path = (upgrade: ClusterUpgrade) =>
  ['preparing', 'prepared', ...(upgrade.migrates ? ['testing', 'tested'] : ['switching', 'switched', 'confirming', 'confirmed']), 'finishing', 'done']

function percent(upgrade: ClusterUpgrade): number {
  const states = path(upgrade)
  const reached = upgrade.members.reduce((sum, step) => sum + Math.max(0, states.indexOf(step.state)), 0)
  return Math.round((100 * reached) / Math.max(1, upgrade.members.length * (states.length - 1)))
}

export function MemberName({ of }: { of: { name: string; witness: boolean } }) {
  return <><strong>{of.name}</strong>{of.witness && <span className="quiet"> {t('upgrade.witness')}</span>}</>
}

export function Progress({ cluster, now }: { cluster: Cluster; now: ClusterUpgrade }) {
  const abort = useMutation({ mutationFn: (id: string | undefined) => api.abortClusterUpgrade(cluster.id).then(() => id) })
  const running = inProgress(now)
  const forward = running && now.state !== 'rolling_back'
  const abortable = forward && !now.committed && may(cluster, 'admin')
  return (
    <section aria-label={t('upgrade.progress')} style={{ marginBottom: 'var(--sb-4)' }}>
      <div className={`box ${tones[now.state] ?? ''}`}>
        <div className="row wrap">
          <strong role="status" data-upgrade={now.state}>{t(`upgrade.state.${now.state}` as Key, { version: now.to ?? '' })}</strong>
          {forward && <span className="bar-track grow" role="progressbar" aria-label={t('upgrade.progress')} aria-valuenow={percent(now)}><span style={{ width: `${percent(now)}%` }} /></span>}
          {abortable && <Button variant="default" loading={abort.isPending || abort.data === now.id} onClick={() => abort.mutate(now.id)}>{t('upgrade.abort')}</Button>}
          {running && <CopyCommand cluster={cluster} words={['upgrade', abortable ? '--abort' : '--status']} />}
        </div>
        {now.error && <Original text={now.error} />}
        {now.state === 'failed' && <p style={{ margin: 'var(--sb-2) 0 0' }}>{t(now.committed ? 'upgrade.failed.committed' : 'upgrade.failed.rollback')}</p>}
        {forward && now.migrates && <div className="small">{t('upgrade.migrates')}</div>}
        <div className="small quiet" style={{ marginTop: 'var(--sb-2)' }}>
          {t('restart.by', { name: now.by ?? '' })} · <At at={now.begun} />{running && <> · {t('restart.driver', { name: now.driver ?? '' })}</>}
        </div>
        {running && abort.isError && <Failed error={abort.error} />}
      </div>
      {now.state !== 'done' && (
        <table className="plain">
          <thead><tr><th>{t('column.name')}</th><th>{t('column.version')}</th><th>{t('column.state')}</th><th>{t('upgrade.details')}</th></tr></thead>
          <tbody>{now.members.map((step) => <Step key={step.id} step={step} size={now.binaries.find((one) => one.platform === step.platform)?.size ?? 0} />)}</tbody>
        </table>
      )}
    </section>
  )
}

function Step({ step, size }: { step: UpgradeStep; size: number }) {
  const busy = step.state.endsWith('ing')
  const state = t(`upgrade.step.${step.state}` as Key)
  return (
    <tr data-member={step.name} data-state={step.state} aria-current={busy ? 'step' : undefined}>
      <td><MemberName of={step} /></td>
      <td>{step.version === step.from ? step.from : `${step.from} → ${step.version}`}</td>
      <td>{busy ? <><strong>{state}</strong> <span className="quiet small"><For at={step.since} /></span></> : state}</td>
      <td>
        {step.work
          ? <><span className={step.error ? 'bad' : undefined}>{t(step.error ? 'work.timedOut' : 'work.waiting')}</span><WorkList work={step.work} /></>
          : step.error ? <Original text={step.error} /> : step.waiting}
        {step.state === 'preparing' && step.received > 0 && t('upgrade.received', { size: bytes(step.received), of: bytes(size) })}
      </td>
    </tr>
  )
}
