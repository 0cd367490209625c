// What each action does, and the fields that it needs.
import { Checkbox, Radio, Textarea, TextInput } from '@mantine/core'
import type { WorkflowEvent, WorkflowRun } from '../../api/types'
import { t } from '../../text'
import { type Draft, isInvalid, mayHaveHappened } from './actions'

interface Props {
  draft: Draft
  runs: readonly WorkflowRun[]
  step: WorkflowEvent | undefined
  set: (change: Partial<Draft>) => void
}

const forms = { signal: Signal, retry: Retry, settle: Settle, cancel: Cancel, resume: Resume, migrate: Migrate }

export function ActionFields(props: Props) {
  const Form = forms[props.draft.verb]
  return <Form {...props} />
}

function Json({ draft: { json = '' }, set, label, description }: Pick<Props, 'draft' | 'set'> & { label: string; description: string }) {
  return (
    <Textarea
      label={label} description={description} minRows={3} spellCheck={false} classNames={{ input: 'mono' }}
      value={json} onChange={(event) => set({ json: event.currentTarget.value })} error={isInvalid(json) && t('outcomes.result.invalid')}
    />
  )
}

function Signal({ draft, runs, set }: Props) {
  const { signal = '' } = draft
  const awaited = [...new Set(runs.flatMap((run) => run.awaits ?? []))]
  const early = runs.filter((run) => !run.awaits?.includes(signal.trim())).length
  return (
    <>
      <TextInput label={t('workflows.signal.name')} maxLength={200} data-autofocus value={signal} onChange={(event) => set({ signal: event.currentTarget.value })} />
      {awaited.length > 0 && (
        <div className="chips">{awaited.slice(0, 20).map((name) => <button key={name} type="button" className="chip" aria-pressed={name === signal} onClick={() => set({ signal: name })}>{name}</button>)}</div>
      )}
      {signal !== '' && early > 0 && <div className="box warn" role="status">{t('workflows.signal.early', { n: early })}</div>}
      <Json draft={draft} set={set} label={t('workflows.signal.data')} description={`${t('workflows.signal.example')} {"note": "OK"}`} />
      <p className="quiet">{t('workflows.signal.help')}</p>
    </>
  )
}

function Retry({ draft, step, set }: Props) {
  if (!mayHaveHappened(step)) return <p>{t(step ? 'workflows.retry.step' : 'workflows.retry.replay')}</p>
  return (
    <>
      <div className="box bad" role="alert">{t('workflows.retry.unknown')}</div>
      <Checkbox label={t('workflows.retry.acknowledge')} checked={draft.acknowledged ?? false} onChange={(event) => set({ acknowledged: event.currentTarget.checked })} />
    </>
  )
}

function Settle({ draft, runs, step, set }: Props) {
  const { happened, reason = '' } = draft
  return (
    <>
      <Radio.Group label={t('workflows.settle.question')} value={String(happened)} onChange={(value) => set({ happened: value === 'true' })}>
        <Radio mt="xs" value="true" label={t('outcomes.settle')} description={t('workflows.settle.happened')} />
        {step?.kind !== 'undo' && step?.status !== 'too_large' && <Radio mt="xs" value="false" label={t('workflows.settle.no')} description={t('workflows.settle.failed')} />}
      </Radio.Group>
      {happened && <Json draft={draft} set={set} label={t('outcomes.result')} description={t('workflows.settle.result')} />}
      {happened && runs.length > 1 && <div className="box warn">{t('workflows.settle.same', { n: runs.length })}</div>}
      {happened === false && <TextInput label={t('workflows.why')} required maxLength={500} value={reason} onChange={(event) => set({ reason: event.currentTarget.value })} />}
    </>
  )
}

function Cancel({ draft: { reason = '' }, runs, set }: Props) {
  return (
    <>
      <p>{t('workflows.cancel.help')}</p>
      {runs.some((run) => run.pending?.some(({ status }) => status === 'unknown')) && <div className="box warn">{t('workflows.cancel.unknown')}</div>}
      <TextInput label={t('workflows.why')} maxLength={500} data-autofocus value={reason} onChange={(event) => set({ reason: event.currentTarget.value })} />
    </>
  )
}

function Resume({ draft: { unconfirmed = false }, set }: Props) {
  return (
    <>
      <p>{t('workflows.resume.help')}</p>
      <Checkbox label={t('workflows.resume.confirm')} checked={!unconfirmed} onChange={(event) => set({ unconfirmed: !event.currentTarget.checked })} />
      {unconfirmed && <div className="box warn" role="alert">{t('workflows.resume.repeats')}</div>}
    </>
  )
}

function Migrate() {
  return <p>{t('workflows.migrate.help')}</p>
}
