// The page on which a copy, a rollout or a revert is reviewed and confirmed.
import { Button, Checkbox } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { Notice } from '../../../api/types'
import { Consequences } from '../../../shared/changes/Consequences'
import { listed } from '../../../shared/changes/RollBack'
import { useConfirmations } from '../../../shared/ui/confirmations'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Panel } from '../../../shared/ui/Panel'
import { Blank, Failed, Loading } from '../../../shared/ui/states'
import { t } from '../../../text'
import { useConfirmation } from '../Review'
import { PlanGroup } from './PlanGroup'
import { type Entry, hasErrors, isApplicable, isPlanned, type Planned, type Planner, type Plans, type Start, usePlans } from './plans'
import { planGroups } from './rows'
import './review.css'

interface Props {
  title: string
  subtitle: ReactNode
  /** Name of the source; undefined in a revert. */
  source?: string
  candidates: Start[]
  planner: Planner
  /** Adds the conflicts and risks that depend on several clusters. */
  check?: (entries: Entry[]) => Entry[]
  /** Replaces the text of the confirming button. */
  action?: string | undefined
  /** Where Cancel leads. */
  back: string
  /** Shown above the plans. */
  above?: (chosen: Planned[], plans: Plans) => ReactNode
  /** Shown next to the confirming button, unless something blocks it. */
  note?: (chosen: Planned[]) => string | undefined
  aside?: (entries: Entry[], plans: Plans) => ReactNode
  onConfirm: (chosen: Planned[], others: Entry[]) => Promise<void> | void
}

const names = (some: Entry[]) => ({ names: listed(some.map((one) => one.name)) })

function blockedText(blocked: Planned[]): string {
  const [conflicts, errors] = [blocked.filter((one) => one.plan.conflicts > 0), blocked.filter(hasErrors)]
  return [conflicts.length > 0 && t('review.blocked.conflicts', names(conflicts)), errors.length > 0 && t('review.blocked.errors', names(errors))].filter(Boolean).join(' ')
}

/** Names the clusters that have a consequence, unless all do. */
function clustersWith({ text }: Notice, all: Planned[]): string | undefined {
  const some = all.filter(({ plan }) => plan.consequences?.some((one) => one.text === text))
  return some.length < all.length ? names(some).names : undefined
}

export function ReviewPage({ title, subtitle, source, candidates, planner, check, action, back, above, note, aside, onConfirm }: Props): ReactNode {
  const [own, plans] = usePlans(candidates, planner)
  const entries = check?.(own) ?? own
  const chosen = entries.filter(isPlanned)
  const others = entries.filter((one) => !isPlanned(one))
  const busy = entries.some((one) => one.busy && !one.excluded)
  const blocked = chosen.filter((one) => !isApplicable(one))
  const confirmation = useConfirmation(chosen.map((one) => one.cluster))
  const confirm = useMutation({ gcTime: 0, mutationFn: async () => { await onConfirm(chosen, others) } })
  const groups = planGroups(chosen)
  const confirmations = useConfirmations(chosen.flatMap((one) => one.plan.consequences ?? []))
  const answered = confirmation.given && confirmations.complete
  return (
    <div className="page review" data-review={busy ? 'planning' : 'ready'}>
      <PageHeader title={title} help={subtitle}>
        <Button variant="default" onClick={() => plans.planAll()}>{t('review.again')}</Button>
      </PageHeader>
      <div className="review-columns">
        <div aria-busy={busy}>
          <Consequences of={confirmations} where={(one) => clustersWith(one, chosen)} />
          {above?.(chosen, plans)}
          {groups.map((members) => <PlanGroup key={members[0].id} members={members} plans={plans} source={source} />)}
          {groups.length === 0 && (busy ? <Loading /> : <Blank title={t('review.empty')}><p className="quiet">{t('review.empty.help')}</p></Blank>)}
        </div>
        <div>
          <Panel title={t('home.title')}>{entries.map((one) => <ClusterRow key={one.id} entry={one} plans={plans} several={entries.length > 1} />)}</Panel>
          {aside?.(entries, plans)}
        </div>
      </div>
      <div className="foot">
        {confirm.isError && <Failed error={confirm.error} />}
        <div className="grow" role="status">
          {busy ? t('review.planning') : blocked.length > 0 ? blockedText(blocked) : <>{!confirmations.complete && t('consequences.missing')} {note?.(chosen)} {others.length > 0 && t('rollout.excludes', names(others))}</>}
        </div>
        {confirmation.input}
        <Button variant="default" component="a" href={back}>{t('action.cancel')}</Button>
        <Button disabled={busy || blocked.length > 0 || chosen.length === 0 || !answered} loading={confirm.isPending} onClick={() => confirm.mutate()}>
          {action ?? t(source === undefined ? 'rollout.revertN' : 'rollout.promoteN', { n: chosen.length })}
        </Button>
      </div>
    </div>
  )
}

function ClusterRow({ entry, plans, several }: { entry: Entry; plans: Plans; several: boolean }): ReactNode {
  const unavailable = !entry.plan && !entry.busy
  const status = entry.excluded || unavailable ? 'excluded' : !isPlanned(entry) ? 'planning' : isApplicable(entry) ? 'ready' : 'blocked'
  return (
    <div className="review-cluster" data-cluster={entry.name}>
      <div className="row wrap">
        <Checkbox label={entry.name} checked={status !== 'excluded'} disabled={unavailable} onChange={() => plans.exclude(entry.id, !entry.excluded)} />
        {several && <span className="tag">{t('rollout.waveN', { wave: entry.target.wave })}</span>}
        <span className="badge push" data-tone={status === 'ready' ? 'ok' : status === 'blocked' ? 'warning' : undefined}>{t(`review.status.${status}`)}</span>
      </div>
      {unavailable && <div className="bad small">{entry.obstacle ?? entry.failure}</div>}
    </div>
  )
}
