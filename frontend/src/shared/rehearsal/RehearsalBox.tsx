// The rehearsal of a change on one cluster: its progress, its result and its controls.
import { Button, Checkbox, Progress } from '@mantine/core'
import { type ReactNode, type RefObject, useLayoutEffect, useRef, useState } from 'react'
import type { Cluster } from '../../api/types'
import { roleName, t } from '../../text'
import { Failed } from '../ui/states'
import { StatusBadge, type Tone } from '../ui/Status'
import { Report } from './Report'
import { useRehearsalRole } from './samples'
import type { Rehearsing } from './useRehearsal'
import { countDone, countsText, hasDifferences, verdictOf } from './verdict'
import './rehearsal.css'

interface Props {
  cluster: Cluster
  of: Rehearsing
  title?: string
  /** Why there is nothing to rehearse yet. */
  waiting?: string
  /** Replaces the restart, for a proposal that depends on the cluster's revision. */
  onRestart?: () => void
  /** Shows only the verdict, until there are differences or the user asks for details. */
  collapsible?: boolean
  children?: ReactNode
}

function headOf({ phase, result }: Rehearsing): { tone: Tone; label: string } {
  if (phase === 'finished' && result) return verdictOf(result)
  if (phase === 'running') return { tone: 'running', label: t('rehearsal.running') }
  if (phase === 'waiting') return { tone: 'waiting', label: t('status.waiting') }
  return { tone: 'warning', label: t(phase === 'outdated' ? 'rehearsal.outdated' : phase === 'canceled' ? 'rehearsal.canceled' : 'rehearsal.verdict.not_rehearsed') }
}

/** Retains the height of the last result during the next rehearsal, so that the controls below it do not move. */
function useRetainedHeight(pending: boolean): [RefObject<HTMLDivElement | null>, number | undefined] {
  const box = useRef<HTMLDivElement>(null)
  const [height, setHeight] = useState<number>()
  useLayoutEffect(() => {
    if (!pending) setHeight(box.current?.offsetHeight)
  }, [pending])
  return [box, pending ? height : undefined]
}

export function RehearsalBox(props: Props): ReactNode {
  const { of, title = t('rehearsal.title'), onRestart = of.restart, collapsible, children } = props
  const { phase, result } = of
  const { tone, label } = headOf(of)
  const [toggled, setToggled] = useState<boolean>()
  const open = !collapsible || (toggled ?? (phase === 'finished' && result !== undefined && hasDifferences(result)))
  const [box, minHeight] = useRetainedHeight(phase === 'waiting' || phase === 'running')
  const possible = open && phase !== 'forbidden' && phase !== 'waiting'
  return (
    <div ref={box} className="box rehearsal" style={{ minHeight }} role="group" aria-label={title} data-rehearsal={phase === 'finished' ? result?.verdict : phase} data-tone={tone}>
      <div className="row wrap">
        <strong>{title}</strong>
        <span className="grow" role="status"><StatusBadge tone={tone} label={label} /></span>
        {possible && (phase === 'running'
          ? <Button variant="default" onClick={of.cancel}>{t('rehearsal.cancel')}</Button>
          : <Button variant="default" onClick={onRestart}>{t('rehearsal.again')}</Button>)}
        {collapsible && <Button variant="default" aria-expanded={open} onClick={() => setToggled(!open)}>{t('parts.details')}</Button>}
      </div>
      {open && <><Body {...props} onRestart={onRestart} />{children}</>}
      {possible && <Checkbox label={t('rehearsal.withoutReads')} description={t('rehearsal.withoutReads.help')} checked={of.withoutReads} onChange={(event) => of.setWithoutReads(event.currentTarget.checked)} />}
    </div>
  )
}

function Body({ cluster, of, waiting, onRestart }: Props & { onRestart: () => void }): ReactNode {
  const { phase, result } = of
  if (phase === 'waiting') return <p className="quiet">{waiting ?? t('rehearsal.preparing')}</p>
  if (phase === 'outdated') return <p>{t('rehearsal.outdated.help')}</p>
  if (phase === 'canceled') return <p>{t('rehearsal.canceled.help')}</p>
  if (phase === 'forbidden') return <Forbidden cluster={cluster} />
  if (phase === 'failed') return <><Failed error={of.error} /><p>{t('rehearsal.optional')}</p></>
  if (phase === 'finished' && result) return <Report cluster={cluster} of={result} remedies={{ onEnabled: onRestart, allowReads: () => of.setWithoutReads(false) }} />
  return (
    <>
      <p>{result ? countsText(result) : t('rehearsal.preparing')}</p>
      <Progress aria-label={t('rehearsal.running')} transitionDuration={0} value={result?.total ? 100 * countDone(result) / result.total : 0} />
    </>
  )
}

function Forbidden({ cluster }: { cluster: Cluster }): ReactNode {
  const role = useRehearsalRole(cluster)
  return <p>{t('rehearsal.forbidden', { role: roleName(role) })} {t('rehearsal.optional')}</p>
}
