// Reverts one revision of one cluster. It needs no stored rollout, so it also works in the web console.
import { TextInput } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { confirmed, may } from '../../api/role'
import type { Cluster, RevertRequest } from '../../api/types'
import { isConflict } from '../../shared/changes/queries'
import { href, replace } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { definitionLabel } from '../../shared/ui/kinds'
import { notify } from '../../shared/ui/notice'
import { Panel } from '../../shared/ui/Panel'
import { Blank } from '../../shared/ui/states'
import { t } from '../../text'
import { mergeAnswers } from './review/answers'
import type { Entry, Planned, Planner } from './review/plans'
import { ReviewPage } from './review/ReviewPage'

/** `from` is the screen to return to. */
export default function RevertRevision({ cluster, revision, from }: { cluster: Cluster; revision: number; from: string }): ReactNode {
  const queries = useQueryClient()
  const [reason, setReason] = useState('')
  const [attempt, setAttempt] = useState(0)
  const back = href(['c', cluster.id, from])
  const planner: Planner = async ({ id }, answers, signal) => {
    const body: RevertRequest = { revision, answers: mergeAnswers(answers), dry_run: true }
    try {
      return { ...await api.revert(id, { body }, { signal }), note: t('revertRevision.nothing') }
    } catch (error) {
      throw problemOf(error).status === 404 ? new Error(t('revertRevision.missing')) : error
    }
  }
  const confirm = async ([chosen]: Planned[]) => {
    if (!chosen) return
    const body: RevertRequest = { revision, answers: mergeAnswers(chosen.answers), digest: chosen.plan.digest, reason }
    try {
      const result = await api.revert(cluster.id, { body }, { headers: confirmed(cluster) })
      notify(result.changes.length > 0 ? t('revertRevision.done', { n: revision }) : t('revertRevision.nothing'))
      for (const problem of result.problems ?? []) notify(t('apply.problem', { name: definitionLabel(problem), why: problem.reason }), true)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      replace(back)
    } catch (error) {
      if (!isConflict(error)) throw error
      setAttempt(attempt + 1)
    }
  }
  const options = ([entry]: Entry[]) => {
    const { take = [], keep = [], skip = [] } = entry ? mergeAnswers(entry.answers) : {}
    return (
      <Panel title={t('review.options')}>
        <TextInput mb="sm" label={t('save.reason')} value={reason} maxLength={500} onChange={(event) => setReason(event.currentTarget.value)} />
        <CopyCommand cluster={cluster} words={['revert', String(revision), ...take.flatMap((id) => ['--take', id]), ...[...keep, ...skip].flatMap((id) => ['--keep', id]), reason && '--reason', reason]} />
      </Panel>
    )
  }
  if (!may(cluster, 'developer')) return <Blank title={t('error.title.forbidden')}><p className="quiet">{t('revertRevision.noAccess')}</p></Blank>
  return (
    <ReviewPage
      key={attempt} title={t('revertRevision.title', { n: revision })} back={back} planner={planner} onConfirm={confirm} aside={options}
      subtitle={<>{t('revertRevision.help')}{attempt > 0 && <div className="box warn" role="alert" style={{ margin: 'var(--sb-2) 0 0' }}>{t('revertRevision.moved')}</div>}</>}
      candidates={[{ cluster, name: cluster.name, target: { cluster: cluster.id, name: cluster.name, wave: 1, state: 'pending' } }]}
    />
  )
}
