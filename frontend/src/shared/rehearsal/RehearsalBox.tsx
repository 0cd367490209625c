// The rehearsal of a change on one cluster: its progress, its result and its controls.
import { Button, Checkbox, Progress } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { roleName, t } from '../../text'
import { Failed } from '../ui/states'
import { StatusBadge, type Tone } from '../ui/Status'
import { Report } from './Report'
import { type EnableSamples, useRehearsalRole } from './samples'
import type { Rehearsing } from './useRehearsal'
import { countsText, verdictOf } from './verdict'
import './rehearsal.css'

interface Props {
  cluster: Cluster
  of: Rehearsing
  title?: string
  /** Why there is nothing to rehearse yet. */
  waiting?: string
  /** Replaces the restart, for a proposal that depends on the cluster's revision. */
  onRestart?: () => void
  /** Replaces the plain change of the channel. */
  enableSamples?: EnableSamples
  children?: ReactNode
}

function headOf({ phase, result }: Rehearsing): { tone: Tone; label: string } {
  if (phase === 'finished' && result) return verdictOf(result)
  if (phase === 'running') return { tone: 'running', label: t('rehearsal.running') }
  if (phase === 'waiting') return { tone: 'waiting', label: t('status.waiting') }
  return { tone: 'warning', label: t(phase === 'outdated' ? 'rehearsal.outdated' : phase === 'canceled' ? 'rehearsal.canceled' : 'rehearsal.verdict.not_rehearsed') }
}

export function RehearsalBox({ cluster, of, title = t('rehearsal.title'), waiting, onRestart = of.restart, enableSamples, children }: Props): ReactNode {
  const { phase, result } = of
  const { tone, label } = headOf(of)
  const possible = phase !== 'older' && phase !== 'forbidden' && phase !== 'waiting'
  const done = result ? result.equal + result.different + result.rejected + result.not_rehearsed : 0
  return (
    <div className="box rehearsal" role="group" aria-label={title} data-rehearsal={phase === 'finished' ? result?.verdict : phase} data-tone={tone}>
      <div className="row wrap">
        <strong>{title}</strong>
        <span className="grow" role="status"><StatusBadge tone={tone} label={label} /></span>
        {possible && (phase === 'running'
          ? <Button variant="default" onClick={of.cancel}>{t('rehearsal.cancel')}</Button>
          : <Button variant="default" onClick={onRestart}>{t('rehearsal.again')}</Button>)}
      </div>
      {phase === 'waiting' && <p className="quiet">{waiting ?? t('rehearsal.preparing')}</p>}
      {phase === 'running' && (
        <>
          <p>{result ? countsText(result) : t('rehearsal.preparing')}</p>
          <Progress aria-label={t('rehearsal.running')} transitionDuration={0} value={result?.total ? 100 * done / result.total : 0} />
        </>
      )}
      {phase === 'outdated' && <p>{t('rehearsal.outdated.help')}</p>}
      {phase === 'canceled' && <p>{t('rehearsal.canceled.help')}</p>}
      {phase === 'older' && <p>{t('rehearsal.skipped.older')} {t('rehearsal.optional')}</p>}
      {phase === 'forbidden' && <Forbidden cluster={cluster} />}
      {phase === 'failed' && <><Failed error={of.error} /><p>{t('rehearsal.optional')}</p></>}
      {phase === 'finished' && result && <Report cluster={cluster} of={result} remedies={{ enableSamples, onEnabled: onRestart, allowReads: () => of.setWithoutReads(false) }} />}
      {children}
      {possible && <Checkbox label={t('rehearsal.withoutReads')} description={t('rehearsal.withoutReads.help')} checked={of.withoutReads} onChange={(event) => of.setWithoutReads(event.currentTarget.checked)} />}
    </div>
  )
}

function Forbidden({ cluster }: { cluster: Cluster }): ReactNode {
  const role = useRehearsalRole(cluster)
  return <p>{t('rehearsal.forbidden', { role: roleName(role) })} {t('rehearsal.optional')}</p>
}
