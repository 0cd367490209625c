// The review of a promotion: of a stored rollout, or of a copy, which becomes a rollout when it is confirmed.
import { useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import { isRevertible, rolloutsKey, useRollouts } from '../../api/rollouts'
import type { Cluster, Rollout, RolloutExport, RolloutSource } from '../../api/types'
import { href, replace } from '../../shared/router/router'
import { Panel } from '../../shared/ui/Panel'
import { Blank, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { planCopyBack } from './copyBack'
import { crossCheck, resumed, withReview, withUntested } from './deselected'
import { exportSource, loadExport, missingVariables, planMerge, storeCopy } from './merge'
import { defaultOptions, OptionInputs, SourceText } from './Options'
import { promotedRevision, promotionStep } from './promotion'
import { rehearsalGate } from './rehearsalGate'
import { candidatesOf, once } from './Review'
import type { Answers } from './review/answers'
import { Inputs } from './review/Inputs'
import { emptyPlan, type Entry, isPlanned, type Planned, type Planner, type Plans } from './review/plans'
import { ReviewPage } from './review/ReviewPage'
import { useReviewState } from './review/state'
import { rehearsalNote, ReviewRehearsals, useDecisions } from './ReviewRehearsals'
import { startWaves } from './runs'
import type { Step } from './waves'

interface Props {
  rollout: Rollout
  source: RolloutSource
  clusters: Cluster[]
}

export function ReviewPromotion(props: Props): ReactNode {
  const { rollout, source } = props
  const query = useQuery({ ...once, queryKey: ['review', 'export', rollout.id], queryFn: () => loadExport(rollout.id, source) })
  return <Shown of={query}>{(exported) => <Review {...props} exported={exported} title={rollout.name} back={href(['rollouts', rollout.id])} store={() => Promise.resolve(rollout)} />}</Shown>
}

/** The query has `from` and `to`, and optionally `revision` and `keys`, one per line. `drift` lists the local changes of a copy back. */
export function ReviewCopy({ clusters, query }: { clusters: Cluster[]; query: Record<string, string> }): ReactNode {
  const queries = useQueryClient()
  const [from, to] = [query.from, query.to].map((id) => clusters.find((one) => one.id === id))
  const selection = { cluster: query.from ?? '', keys: query.keys ? query.keys.split('\n') : [], ...(query.drift && { drift: query.drift.split('\n') }) }
  const reason = t('drift.reason', { name: from?.name ?? '' }).slice(0, 100)
  const untracked = selection.drift !== undefined
  // A test cluster often has no calls to verify.
  const [options, setOptions] = useReviewState<ReturnType<typeof defaultOptions>>('options', () => ({ ...defaultOptions(reason), allow_unverified: untracked }))
  const [created] = useState(() => new Date().toISOString())
  const load = () => exportSource(selection, query.revision ? Number(query.revision) : undefined)
  const loaded = useQuery({ ...once, queryKey: ['review', 'export', query], enabled: !!from && !!to, queryFn: load })
  if (!from || !to) return <Blank title={t('cluster.gone')}><a href={href([])}>{t('home.title')}</a></Blank>
  return (
    <Shown of={loaded}>
      {(exported) => {
        const source = { ...selection, revision: exported.revision }
        const draft = { ...options, name: options.name.trim() || reason, source, targets: [{ cluster: to.id, name: to.name, wave: 1, state: 'pending' }] }
        const store = async () => {
          const stored = await storeCopy(draft, exported)
          await queries.refetchQueries({ queryKey: rolloutsKey })
          return stored
        }
        return (
          <Review rollout={{ ...draft, id: '', version: 0, created }} source={source} clusters={clusters} exported={exported} store={store} title={t('drift.copy.title', { from: from.name, to: to.name })} back={untracked ? href(['c', from.id, 'drift']) : href(['compare'], { a: from.id, b: to.id })}>
            <Panel title={t('review.options')}><OptionInputs promotion options={options} onChange={setOptions} /></Panel>
          </Review>
        )
      }}
    </Shown>
  )
}

interface ReviewProps extends Props {
  exported: RolloutExport
  title: string
  back: string
  /** Returns the stored rollout. */
  store: () => Promise<Rollout>
  children?: ReactNode
}

function Review({ rollout, source, clusters, exported, title, back, store, children }: ReviewProps): ReactNode {
  const queries = useQueryClient()
  const all = useRollouts().data ?? []
  const name = clusters.find((one) => one.id === source.cluster)?.name ?? exported.request.source?.name ?? '–'
  const examples = useQuery({ ...once, queryKey: ['review', 'state', source.cluster], queryFn: ({ signal }) => api.state(source.cluster, {}, { signal }) }).data?.definitions ?? []
  const [decisions, setDecision] = useDecisions()
  const stops = rollout.rehearse === true
  const prepare = (id: string, answers: Answers, signal: AbortSignal) => (source.drift ? planCopyBack(id, exported, source.drift, answers, signal) : planMerge(id, exported, answers, signal))
  const planner: Planner = async ({ id }, answers, signal) => {
    const target = rollout.targets.find((one) => one.cluster === id)
    if (!target || target.changed) return emptyPlan(t('rollout.verifyOnly'))
    const { plan, request } = await prepare(id, answers, signal)
    if (await promotedRevision(rollout, target) !== undefined) return emptyPlan(t('rollout.verifyOnly'))
    const newer = all.find((other) => Date.parse(other.created) > Date.parse(rollout.created) && other.targets.some((one) => one.cluster === id && isRevertible(one)))
    const warnings = [...(newer ? [t('rollout.newer', { name: newer.name })] : []), ...plan.warnings ?? []]
    return { ...plan, request, missing: await missingVariables(id, plan, exported, source.keys, answers), warnings }
  }
  const confirm = async (chosen: Planned[], others: Entry[]) => {
    const stored = await store()
    const steps = new Map<string, Step | string>(others.map((one) => [one.id, one.obstacle ?? one.failure ?? t('rollout.excluded')]))
    for (const { id, cluster, plan, answers } of chosen) {
      steps.set(id, promotionStep(cluster, plan.digest, (signal) => prepare(id, answers, signal), stops ? rehearsalGate(id, decisions.get(id)) : undefined))
    }
    startWaves({ ...stored, aborted: false, targets: stored.targets.map((one) => withUntested(withReview(one, [...chosen, ...others]), stored.targets, chosen)) }, queries, steps)
    replace(href(['rollouts', stored.id]))
  }
  const rehearsals = (chosen: Planned[], plans: Plans) => <ReviewRehearsals chosen={chosen} clusters={clusters} plans={plans} stops={stops} onChange={setDecision} />
  const inputs = (entries: Entry[], plans: Plans) => <>{entries.filter(isPlanned).map((one) => <Inputs key={one.id} entry={one} plans={plans} source={name} examples={examples} />)}{children}</>
  return (
    <ReviewPage
      title={title} subtitle={<SourceText name={name} source={source} />} source={name} back={back} candidates={candidatesOf({ rollout, clusters }, 'developer').map(resumed)} planner={planner} onConfirm={confirm}
      above={rehearsals} note={(chosen) => rehearsalNote(chosen, decisions, stops)}
      aside={inputs} check={(entries) => crossCheck(entries, rollout.targets)} action={source.drift && t('review.copyBack', { name: rollout.targets[0]?.name ?? '' })}
    />
  )
}
