// Rehearses the reviewed plan on each cluster.
import { Checkbox } from '@mantine/core'
import { type ReactNode, useCallback, useEffect, useMemo, useState } from 'react'
import type { Rehearsal } from '../../api/types'
import { listed } from '../../shared/changes/RollBack'
import { RehearsalBox } from '../../shared/rehearsal/RehearsalBox'
import { useRehearsal } from '../../shared/rehearsal/useRehearsal'
import { hasDifferences, isPartial } from '../../shared/rehearsal/verdict'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'
import type { Decision } from './rehearsalGate'
import { isApplicable, type Planned, type Plans } from './review/plans'
import type { ReviewProps } from './Review'

interface Reviewed extends Decision {
  running: boolean
  /** There are differences that the user has not confirmed. */
  open: boolean
  /** The result is partial, and the user has not confirmed it. */
  partial: boolean
}

type Report = (cluster: string, now: Reviewed) => void

/** The state of each cluster's rehearsal, by ID. */
export function useDecisions(): [ReadonlyMap<string, Reviewed>, Report] {
  const [all, setAll] = useState<ReadonlyMap<string, Reviewed>>(new Map())
  return [all, useCallback((cluster, now) => setAll((before) => new Map(before).set(cluster, now)), [])]
}

const changesCluster = ({ plan }: Planned): boolean => plan.request !== undefined && plan.changes.length > 0

/** What the user should know next to the confirming button. */
export function rehearsalNote(chosen: Planned[], decisions: ReadonlyMap<string, Reviewed>, stops: boolean): string | undefined {
  const names = (flag: 'open' | 'partial' | 'running') => listed(chosen.filter((one) => changesCluster(one) && decisions.get(one.id)?.[flag]).map((one) => one.name))
  if (names('open')) return t(stops ? 'rehearsal.review.stops' : 'rehearsal.review.differs', { names: names('open') })
  if (stops && names('partial')) return t('rehearsal.review.partial', { names: names('partial') })
  return names('running') ? t('rehearsal.review.running', { names: names('running') }) : undefined
}

interface Props extends Pick<ReviewProps, 'clusters'> {
  plans: Plans
  /** The promotion stops at differences and partial results that are not confirmed. */
  stops: boolean
  onChange: Report
}

/** Further clusters show only their verdict, so that the plans stay in view. */
const maxExpanded = 2
/** A longer list scrolls. */
const maxListed = 5

/** Starts when all first plans have arrived, so that it does not delay them. */
export function ReviewRehearsals({ chosen, ...props }: Props & { chosen: Planned[] }): ReactNode {
  const [started, setStarted] = useState(false)
  if (!started && props.plans.snapshot().every((one) => !one.busy || one.excluded)) setStarted(true)
  const changed = chosen.filter(changesCluster)
  return started && changed.length > 0 && (
    <Panel title={t('rehearsal.title')}>
      <p className="quiet small">{t('rehearsal.help')}</p>
      <div className={changed.length > maxListed ? 'rehearsal-list' : undefined}>
        {changed.map((one, i) => <ClusterRehearsal key={one.id} entry={one} collapsible={i >= maxExpanded} {...props} />)}
      </div>
    </Panel>
  )
}

function ClusterRehearsal({ entry, collapsible, clusters, plans, stops, onChange }: Props & { entry: Planned; collapsible: boolean }): ReactNode {
  const { id } = entry
  const cluster = clusters.find((one) => one.id === id) ?? entry.cluster // the entry's has the revision at which the review was opened
  const merge = !entry.busy && isApplicable(entry) ? entry.plan.request : undefined
  const rehearsing = useRehearsal(cluster, useMemo(() => merge && { merge }, [merge]))
  const { phase, result, withoutReads } = rehearsing
  const [checked, setChecked] = useState<Rehearsal>()
  const finished = phase === 'finished' ? result : undefined
  const differs = finished !== undefined && hasDifferences(finished)
  const partial = finished !== undefined && isPartial(finished)
  const nothingToDecide = finished?.verdict === 'not_rehearsed' && !partial
  const confirmed = checked === finished ? checked : undefined
  useEffect(
    () => onChange(id, { withoutReads, confirmed, running: phase === 'running', open: differs && !confirmed, partial: partial && !confirmed }),
    [onChange, id, withoutReads, confirmed, differs, partial, phase],
  )
  return (
    <RehearsalBox cluster={cluster} of={rehearsing} title={entry.name} collapsible={collapsible || nothingToDecide} waiting={t(entry.busy ? 'review.planning' : 'rehearsal.review.blocked')} onRestart={() => plans.answer([id], (now) => now)}>
      {(differs || partial) && stops && (
        <Checkbox
          label={t(differs ? 'rehearsal.review.confirm' : 'rehearsal.review.acceptPartial')} description={differs && t('rehearsal.review.confirm.help')}
          checked={confirmed !== undefined} onChange={(event) => setChecked(event.currentTarget.checked ? finished : undefined)}
        />
      )}
    </RehearsalBox>
  )
}
