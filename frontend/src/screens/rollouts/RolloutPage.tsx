// One rollout: its waves, the state of each cluster, and the actions that remain.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { deleteRollout, isOpen, isRevertible, isUnfinished, rolloutsKey } from '../../api/rollouts'
import type { Cluster, Rollout, RolloutTarget } from '../../api/types'
import { ClusterHealthMark } from '../../shared/health/HealthMark'
import { go, href, replace } from '../../shared/router/router'
import { ServerText, Summarized } from '../../shared/ui/Cause'
import { Confirm } from '../../shared/ui/Confirm'
import { notifyFailure } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { readable } from '../../shared/ui/readable'
import { Failed } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { type Key, t } from '../../text'
import { Names, SourceText } from './Options'
import { ReviewUpgrade } from './ReviewUpgrade'
import { progressOf, useRuns } from './runs'
import { RehearsalLine, StoppedByRehearsal } from './StoppedByRehearsal'
import { stateOf, summaryOf, toneOf } from './summary'
import { Calls, Reason, Unverified } from './Verification'
import { wavesOf } from './waves'

export function RolloutPage({ rollout, clusters }: { rollout: Rollout; clusters: Cluster[] }) {
  const run = useRuns().get(rollout.id)
  const [dialog, setDialog] = useState<'review' | 'delete'>()
  const props = { rollout, clusters, onClose: () => setDialog(undefined) }
  const summary = summaryOf(rollout, run !== undefined)
  const { source } = rollout
  const from = clusters.find((one) => one.id === source?.cluster)
  const started = rollout.targets.some((one) => one.state !== 'pending')
  const offersRevert = summary === 'failed' && rollout.targets.some(isRevertible)
  const editable = !run && !rollout.reverting
  return (
    <div className="page">
      <PageHeader
        title={rollout.name}
        status={<span role="status" data-rollout={summary}><StatusBadge tone={toneOf(summary)} label={t(`rollout.summary.${summary}`)} /></span>}
        menu={[!run && { title: t('action.delete'), run: () => setDialog('delete'), danger: true }]}
      >
        {run && !rollout.reverting && <Button variant="default" onClick={() => run.abort()}>{t('rollout.pause')}</Button>}
        {!run && rollout.targets.some(isRevertible) && <Button variant={offersRevert ? 'filled' : 'default'} onClick={() => go(href(['rollouts', rollout.id, 'revert']))}>{t('rollout.revert')}</Button>}
        {editable && isUnfinished(rollout) && summary !== 'unverified' && <Button variant={offersRevert ? 'default' : 'filled'} onClick={() => (source ? go(href(['rollouts', rollout.id, 'review'])) : setDialog('review'))}>{t(started ? 'rollout.review.continue' : 'rollout.review.start')}</Button>}
      </PageHeader>
      <p>
        {source ? <SourceText name={from?.name ?? '–'} source={source} /> : <code><Names names={rollout.binaries?.map((one) => one.name) ?? []} /></code>}
      </p>
      <p className="quiet">{t('rollout.observe.is', { n: rollout.observe_seconds })} {rollout.rehearse && t('rehearsal.gate.is')} {run && t('rollout.running.help')}</p>
      {summary === 'failed' && <div className="box bad" role="alert">{t(source ? 'rollout.failed.promotion' : 'rollout.failed.upgrade')}</div>}
      {summary === 'unverified' && <Unverified rollout={rollout} />}
      {editable && <StoppedByRehearsal rollout={rollout} clusters={clusters} />}
      {wavesOf(rollout).map((wave) => (
        <Panel key={wave} title={t('rollout.waveN', { wave })}>
          <table className="plain" style={{ tableLayout: 'fixed' }}>
            <thead><tr><th style={{ width: '18%' }}>{t('column.cluster')}</th><th style={{ width: '15%' }}>{t('rollout.health')}</th><th style={{ width: '18%' }}>{t('rollout.progress')}</th><th>{t('upgrade.details')}</th></tr></thead>
            <tbody>
              {rollout.targets.filter((one) => one.wave === wave).map((one) => <TargetRow key={one.cluster} rollout={rollout} target={one} cluster={clusters.find(({ id }) => id === one.cluster)} running={run !== undefined} editable={editable} />)}
            </tbody>
          </table>
        </Panel>
      ))}
      {dialog === 'review' && <ReviewUpgrade {...props} />}
      {dialog === 'delete' && <Delete {...props} />}
    </div>
  )
}

interface RowProps {
  rollout: Rollout
  target: RolloutTarget
  cluster: Cluster | undefined
  running: boolean
  editable: boolean
}

function TargetRow({ rollout, target, cluster, running, editable }: RowProps) {
  const queries = useQueryClient()
  const skipped = target.state === 'skipped'
  const toggle = useMutation({ mutationFn: () => progressOf(rollout, queries).set(target.cluster, { state: skipped ? 'pending' : 'skipped' }), onError: notifyFailure })
  const name = cluster?.name ?? target.name
  const state = stateOf(rollout, target, running)
  const action = t(skipped ? 'rollout.include' : 'rollout.skip')
  return (
    <tr data-target={name} data-state={state}>
      <td className="cut">{cluster ? <a href={href(['c', cluster.id, ...(rollout.source ? [] : ['upgrade'])])}>{name}</a> : name}</td>
      <td>{cluster && <ClusterHealthMark cluster={cluster} status={cluster.status?.status} />}</td>
      <td><StatusBadge tone={toneOf(state)} label={t(`rollout.state.${state}` as Key)} />{state === 'done' && target.result && <div className="quiet small">{t(target.result === 'passed' ? 'rollout.passed' : 'rollout.state.unverified')}</div>}</td>
      <td>
        <div className="row">
          <div className="grow" style={{ overflowWrap: 'anywhere' }}>
            {target.revision !== undefined && target.state !== 'rolled_back' && <div><a href={href(['c', target.cluster, 'history', String(target.revision)])}>{t('rollout.revision', { revision: target.revision })}</a></div>}
            {rollout.source && target.changed && target.revision === undefined && <div>{t('promotion.nothing')}</div>}
            <RehearsalLine target={target} running={running} />
            <Reason target={target} />
            <Detail text={detailOf(target)} />
            <Calls rollout={rollout} target={target} cluster={cluster} />
          </div>
          {editable && (skipped || isOpen(target)) && <Button variant="default" style={{ flex: 'none' }} aria-label={`${action}: ${name}`} loading={toggle.isPending} onClick={() => toggle.mutate()}>{action}</Button>}
        </div>
      </td>
    </tr>
  )
}

/** The lines after the first are the server's error. */
function Detail({ text = '' }: { text: string | undefined }) {
  const [summary = '', ...original] = text.split('\n')
  return original.length > 0 ? <Summarized summary={readable(summary)} text={original.join('\n')} /> : <ServerText text={summary} />
}

function detailOf({ state, excluded, detail }: RolloutTarget): string | undefined {
  if (state !== 'pending') return detail
  return excluded ? t('rollout.deselected') : detail && t('rollout.lastAttempt', { why: detail })
}

function Delete({ rollout, onClose }: { rollout: Rollout; onClose: () => void }) {
  const queries = useQueryClient()
  const remove = useMutation({
    mutationFn: () => deleteRollout(rollout),
    onSuccess: () => {
      replace(href(['rollouts']))
      void queries.invalidateQueries({ queryKey: rolloutsKey })
    },
  })
  return (
    <Confirm title={t('rollout.delete.ask', { name: rollout.name })} action={t('action.delete')} busy={remove.isPending} onConfirm={() => remove.mutate()} onClose={onClose}>
      <p>{t('rollout.delete.help')}</p>
      {remove.isError && <Failed error={remove.error} />}
    </Confirm>
  )
}
