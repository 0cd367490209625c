// An action on one or many runs: its form, then its progress and outcomes.
import { Button, Radio, Stack } from '@mantine/core'
import { useMemo, useState } from 'react'
import { problemOf } from '../../api/http'
import type { Cluster, WorkflowRun } from '../../api/types'
import { newKey } from '../messages/sendAll'
import type { RunFilter } from '../router/behind'
import { CopyWarning } from '../ui/CopyWarning'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Dialog } from '../ui/Dialog'
import { notify } from '../ui/notice'
import { Failed, Shown } from '../ui/states'
import { optionalText, t } from '../../text'
import { ActionFields } from './ActionFields'
import { commandsOf, type Draft, type Group, groupsOf, isChecked, isDecision, isDestructive, mayHaveHappened, requestOf, type Verb } from './actions'
import './actions.css'
import { type Batch, useBatch } from './batch'
import { stepLabel } from './labels'
import { useAllRuns } from './queries'
import { decisionOf } from './responses'
import { Results } from './Results'

/** What a button opens the dialog with. `runs` are as the operator saw them, and are not refreshed. */
export interface Intent {
  preset: Draft
  runs: readonly WorkflowRun[]
}

export function ActionDialog({ cluster, preset, runs, onClose }: Intent & { cluster: Cluster; onClose: () => void }) {
  const { verb, signal = '', isResponse = false } = preset
  const decision = isResponse ? decisionOf(signal, runs[0]?.awaits) : undefined
  const title = isResponse ? decision ?? t('workflows.decision.title', { name: signal }) : t(`workflows.action.${verb}`)
  const [draft, setDraft] = useState<Draft>(() => ({ ...preset, signalID: newKey() }))
  const eligible = useMemo(() => runs.filter((run) => run.actions.includes(verb)), [runs, verb])
  const groups = useMemo(() => (isDecision(verb) ? groupsOf(verb, eligible) : []), [eligible, verb])
  const [group, setGroup] = useState(groups.length === 1 ? groups[0] : undefined)
  const batch = useBatch(cluster, verb, ({ request, outcomes: [first] }) => {
    if (request.dry_run || runs.length > 1 || !first?.changed || first.detail || first.warning) return
    notify(isResponse ? t('workflows.decision.sent') : t(`workflows.done.${verb}`, { n: 1 }))
    onClose()
  })
  const brief = batch.running && runs.length === 1 && !isChecked(verb) // the button's spinner is enough
  if (isResponse && batch.progress?.outcomes[0]?.code === 'conflict') return <Stale title={title} onClose={onClose} />
  if (batch.progress && !brief && showsResults(batch)) return <Results cluster={cluster} verb={verb} batch={batch} progress={batch.progress} onClose={onClose} />
  const targets = isDecision(verb) ? group?.runs ?? [] : eligible
  const complete = requestOf(draft, targets, group?.step)
  const request = complete && isChecked(verb) ? { ...complete, dry_run: true } : complete
  const risky = verb === 'cancel' || verb === 'close' || (verb === 'retry' && mayHaveHappened(group?.step))
  return (
    <Confirm
      {...(isDestructive(verb) && { cluster })} title={title} action={decision ?? t(`workflows.submit.${verb}`, { n: targets.length })} dismiss={t(verb === 'close' ? 'action.cancel' : 'action.close')}
      calm={!risky} ready={request !== undefined} busy={batch.running} onConfirm={() => request && batch.send({ request, outcomes: [] })} onClose={onClose}
      aside={request && <CopyCommand cluster={cluster} words={() => commandsOf(verb, request)} />}
    >
      <Stack gap="sm" className="run-form">
        {verb === 'resume' && <CopyWarning cluster={cluster} />}
        {groups.length > 1 && <GroupChoice groups={groups} chosen={group} onChange={(next) => { setGroup(next); setDraft(preset) }} />}
        {targets.length > 0 && <Targets runs={targets} group={group} />}
        {eligible.length === 0 && <p>{t('workflows.noneEligible')}</p>}
        {targets.length > 0 && targets.length < runs.length && <p className="quiet">{t('workflows.skipped', { n: runs.length - targets.length })}</p>}
        {targets.length > 0 && <ActionFields cluster={cluster} draft={draft} runs={targets} step={group?.step} set={(change) => setDraft({ ...draft, ...change })} />}
        {batch.error && <Failed error={batch.error} />}
      </Stack>
    </Confirm>
  )
}

function Stale({ title, onClose }: { title: string; onClose: () => void }) {
  return (
    <Dialog title={title} size="lg" onClose={onClose}>
      <div className="box warn" role="alert">{t('workflows.decision.stale')}</div>
      <div className="row end"><Button variant="default" onClick={onClose}>{t('action.close')}</Button></div>
    </Dialog>
  )
}

/** A rejected request returns to the form. One that may have arrived can only be repeated unchanged. */
function showsResults({ progress, error }: Batch): boolean {
  const status = error ? problemOf(error).status : 0
  return !(status >= 400 && status < 500 && progress?.outcomes.length === 0)
}

/** Lists all runs that the filter selects, and then asks about them. */
export function FilterActionDialog({ cluster, verb, filter, onClose }: { cluster: Cluster; verb: Verb; filter: RunFilter; onClose: () => void }) {
  const runs = useAllRuns(cluster.id, { ...filter, state: filter.state ?? (verb === 'rerun' || verb === 'close' ? 'failed' : 'open') })
  // Closed runs start again only if the filter asks for them.
  const wanted = verb === 'rerun' && !filter.reason ? runs.data?.filter((run) => !run.reason) : runs.data
  if (wanted) return <ActionDialog cluster={cluster} preset={{ verb }} runs={wanted} onClose={onClose} />
  return <Dialog title={t(`workflows.action.${verb}`)} size="lg" onClose={onClose}><Shown of={runs}>{() => null}</Shown></Dialog>
}

function GroupChoice({ groups, chosen, onChange }: { groups: Group[]; chosen: Group | undefined; onChange: (group: Group | undefined) => void }) {
  const describe = ({ workflow, step, runs }: Group) => [workflow, optionalText(`workflows.status.${step?.status}`), t('workflows.count', { n: runs.length })].filter(Boolean).join(' · ')
  return (
    <Radio.Group label={t('workflows.chooseStep')} value={chosen?.id ?? null} onChange={(id) => onChange(groups.find((one) => one.id === id))}>
      {groups.map((one) => <Radio key={one.id} mt="xs" value={one.id} label={one.step ? stepLabel(one.step) : t('workflows.noStep')} description={describe(one)} />)}
    </Radio.Group>
  )
}

const namedRuns = 8

function Targets({ runs, group }: { runs: readonly WorkflowRun[]; group: Group | undefined }) {
  const step = group?.step
  return (
    <dl className="facts">
      <dt>{t('workflows.workflow')}</dt><dd>{[...new Set(runs.map((run) => run.workflow))].join(', ')}</dd>
      <dt>{runs.length === 1 ? t('workflows.run') : t('workflows.count', { n: runs.length })}</dt>
      <dd><strong>{runs.slice(0, namedRuns).map((run) => run.id).join(', ')}</strong>{runs.length > namedRuns && ', …'}</dd>
      {step && <><dt>{t('workflows.step')}</dt><dd>{step.kind === 'undo' ? stepLabel(step) : step.name} <span className="quiet">{step.service}</span></dd></>}
      {step?.key && runs.length === 1 && <><dt>{t('workflows.key')}</dt><dd><code>{step.key}</code></dd></>}
    </dl>
  )
}
