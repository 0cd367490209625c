// Reviews the undo of a change, or the return to a version, and then saves exactly that.
import { TextInput } from '@mantine/core'
import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useMemo, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, IntegrationAnswers, IntegrationModel, IntegrationProblem, IntegrationSaved, IntegrationUndone } from '../../api/types'
import { Consequences } from '../../shared/changes/Consequences'
import { IntegrationChanges } from '../../shared/changes/IntegrationChanges'
import { Warnings } from '../../shared/changes/Warnings'
import { RehearsalBox } from '../../shared/rehearsal/RehearsalBox'
import { useRehearsal } from '../../shared/rehearsal/useRehearsal'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { Confirm } from '../../shared/ui/Confirm'
import { useConfirmations, warningsOf } from '../../shared/ui/confirmations'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { labelOfID } from '../../shared/ui/kinds'
import { notify } from '../../shared/ui/notice'
import { Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { Conflicts } from './Conflicts'
import { Delete } from './Delete'
import { problemText } from './editor/context'
import { type UndoChoice, VersionLine } from './History'

interface Props {
  cluster: Cluster
  name: string
  choice: UndoChoice
  onClose: () => void
}

export function Undo({ cluster, name, choice, onClose }: Props): ReactNode {
  const queries = useQueryClient()
  const [answers, setAnswers] = useState<IntegrationAnswers>({})
  const [reason, setReason] = useState('')
  // The latest change is chosen once, so that a repeated review cannot undo this undo.
  const [revision, setRevision] = useState(choice.revision)
  const review = useQuery({
    queryKey: ['integration-undo', cluster.id, name, choice, answers], gcTime: 0, staleTime: Infinity, retry: false, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.undoIntegration(cluster.id, { name, body: { ...choice, revision, answers, dry_run: true } }, { signal }),
  })
  const { version, plan, deletes, conflicts = [] } = review.data ?? {}
  const strands = !!plan?.backlog.length
  const confirmations = useConfirmations(strands ? [] : plan?.consequences)
  if (version && revision === undefined) setRevision(version.revision)
  const undoing = useMutation({
    mutationFn: () => api.undoIntegration(cluster.id, { name, body: { ...choice, revision, answers, reason, base: plan?.base } }, { headers: confirmed(cluster) }),
    onSuccess: async ({ plan: saved }) => {
      const problems = saved?.inactive ?? []
      notify([t(choice.restore ? 'undo.restore.done' : 'undo.done', { name }), ...problems].join(' '), problems.length > 0)
      await queries.resetQueries({ queryKey: ['c', cluster.id, 'services'] }) // the code editor opens whichever version is cached
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
    onError: () => review.refetch(),
  })
  if (deletes) return <Delete cluster={cluster} name={name} note={t('undo.deletes')} onClose={onClose} />
  const isCurrent = review.isSuccess && !review.isFetching
  const isReady = isCurrent && !!plan?.changes.length && !strands && confirmations.complete
  const words = ['integrations', 'undo', name, ...(revision ? [String(revision)] : []), ...(choice.restore ? ['--restore'] : []), ...flagsOf(answers)]
  return (
    <Confirm
      cluster={cluster} calm size="xl" title={t(choice.restore ? 'undo.restore.title' : 'undo.title', { name })} action={t(choice.restore ? 'undo.restore' : 'undo.change')}
      ready={isReady} busy={undoing.isPending} aside={<CopyCommand cluster={cluster} words={words} />} onConfirm={() => undoing.mutate()} onClose={() => !undoing.isPending && onClose()}
    >
      <Shown of={review}>{(undone) => <Subject cluster={cluster} of={undone} restores={!!choice.restore} />}</Shown>
      {conflicts.length > 0 && <div className="box warn" role="status">{t('undo.conflicts', { n: conflicts.length })}</div>}
      <Conflicts of={conflicts} proposed={t('undo.earlier')} answers={answers} onChange={setAnswers} />
      <Consequences of={confirmations} />
      {plan && <Plan of={plan} model={review.data?.model} />}
      {review.data && <Rehearsal cluster={cluster} of={review.data} />}
      <TextInput mt="md" label={t('builder.save.reason')} maxLength={500} value={reason} onChange={(event) => setReason(event.currentTarget.value)} />
      {undoing.isError && <Failed error={undoing.error} />}
    </Confirm>
  )
}

const flagsOf = ({ take = [], keep = [] }: IntegrationAnswers): string[] => [...take.flatMap((id) => ['--take', id]), ...keep.flatMap((id) => ['--keep', id])]

function Subject({ cluster, of: { version }, restores }: { cluster: Cluster; of: IntegrationUndone; restores: boolean }): ReactNode {
  const { others = [], revision } = version
  return (
    <>
      <VersionLine cluster={cluster} of={version} />
      <p>{t(restores ? 'undo.restore.help' : 'undo.help')}</p>
      {!restores && others.length > 0 && (
        <p>
          {t('undo.others', { names: others.slice(0, 5).map(labelOfID).join(', ') + (others.length > 5 ? ', …' : '') })}{' '}
          <a href={href(['c', cluster.id, 'history', String(revision), 'revert'])}>{t('revertRevision.open', { n: revision })}</a>
        </p>
      )}
    </>
  )
}

/** A rehearsal runs a model, so it cannot show the undo of manual code. */
function Rehearsal({ cluster, of: { model, plan } }: { cluster: Cluster; of: IntegrationUndone }): ReactNode {
  const base = plan?.changes.length && !plan.integration?.manual_code ? plan.base : undefined
  const proposal = useMemo(() => (model && base ? { integration: { model, base, overwrite: true, abandon: true } } : undefined), [model, base])
  const rehearsing = useRehearsal(cluster, proposal)
  return proposal && <RehearsalBox cluster={cluster} of={rehearsing} collapsible />
}

/** A warning about the model, after the names of its part and field. */
function located(problem: IntegrationProblem, model: IntegrationModel | undefined): string {
  const [list, index, member, field] = problem.at.split('.')
  const target = list === 'targets' ? model?.targets[Number(index)] : undefined
  const name = member === 'fields' ? target?.fields?.[Number(field)]?.to : undefined
  const parts: Record<string, string | undefined> = {
    source: t('parts.part.source'),
    steps: index && `${t('parts.part.step')} ${Number(index) + 1}`,
    targets: target && `${t('parts.part.target')} ${target.name}`,
  }
  const place = [parts[list ?? ''], name && t('parts.field', { name })].filter(Boolean).join(' › ')
  return [place, problemText(problem)].filter(Boolean).join(': ')
}

function Plan({ of: plan, model }: { of: IntegrationSaved; model: IntegrationModel | undefined }): ReactNode {
  const { changes, files, integration, backlog, memory, problems = [], consequences = [] } = plan
  const ofModel = new Map(problems.map((one) => [`${one.at}: ${one.message}`, located(one, model)]))
  if (changes.length === 0) return <p role="status"><strong>{t('undo.same')}</strong></p>
  return (
    <>
      {backlog.length > 0 && (
        <div className="box bad" role="alert">
          <strong>{t('undo.strands')}</strong>
          <ul>{backlog.map((line) => <li key={line}><Explained cause={consequences.find((one) => one.text === line)?.cause} text={line} /></li>)}</ul>
        </div>
      )}
      {memory && <div className="box warn">{t(memory.effect === 'deleted' || memory.effect === 'restarts' ? `builder.memory.${memory.effect}` : 'undo.memory', { n: memory.keys })}</div>}
      <Warnings of={warningsOf(plan).map((one) => ofModel.get(one) ?? one)} />
      {integration && <IntegrationChanges diff={integration} files={files} />}
    </>
  )
}
