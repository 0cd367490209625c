// The result of the gate, and the decision that a cluster without one needs.
import { Button } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { sees } from '../../api/role'
import type { Cluster, Rollout, RolloutTarget, VerifiedCalls } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import { listed } from '../../shared/changes/RollBack'
import { type MessageFilter, messagesAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { definitionLabel } from '../../shared/ui/kinds'
import { optionalText, t } from '../../text'
import { earlierFailures } from './gate'
import { resumeWaves } from './runs'
import { isWork, WorkCounts } from './WorkCounts'

/** Why a verification has not passed, and the earlier revisions that fail, which reverting this rollout does not undo. */
export function Reason({ target: { cluster, state, result, reason = '', detail, revision, inherited, calls = [] } }: { target: RolloutTarget }): ReactNode {
  // These codes have several causes, and the row shows the cluster's message, which names the actual one.
  const detailed = !!detail && ['incomplete', 'earlier_failure'].includes(reason)
  const subjects = ['silent', 'earlier_unverified'].includes(reason) ? calls.filter((one) => one.reason === reason).map(definitionLabel) : []
  return (
    <>
      {state !== 'rolled_back' && !detailed && <div className={result === 'failed' ? 'bad' : undefined}>{optionalText(`rollout.reason.${reason}`)}{subjects.length > 0 && ` (${listed(subjects)})`}</div>}
      {inherited && state !== 'done' && <div>{t('rollout.inherited')}</div>}
      {inherited && state !== 'done' && earlierFailures(calls, revision).map((n) => <div key={n}><a href={href(['c', cluster, 'drift', String(n), 'revert'])}>{t('revertRevision.open', { n })}</a></div>)}
    </>
  )
}

/** The address of a cluster's messages, if the user may read them. */
type Messages = (filter: MessageFilter) => string | undefined

/** Shows only failures after a revert, or if the successes after a failure may be those of another version. */
export function Calls({ rollout, target: { calls = [], state, result, reason }, cluster }: { rollout: Rollout; target: RolloutTarget; cluster: Cluster | undefined }): ReactNode {
  const messages: Messages = (filter) => (cluster && sees(cluster, 'support') ? messagesAt(cluster.id, filter) : undefined)
  const failedWork = calls.some((one) => one.result === 'failed' && isWork(one))
  const unresolved = messages({ unresolved: 'true' })
  const reverted = state === 'rolled_back'
  const shown = calls.filter((one) => !(reverted || (result === 'failed' && reason === 'incomplete')) || one.result === 'failed')
  const idle = shown.filter(({ after }) => after.succeeded + after.failed + after.rejected === 0)
  return (reverted || shown.length > 0) && (
    <ul className="marks">
      {shown.filter((one) => !idle.includes(one)).map((one) => (isWork(one)
        ? <WorkCounts key={keyOf(one)} of={one} cluster={cluster?.id} />
        : <Counts key={keyOf(one)} of={one} since={rollout.created} messages={messages} />))}
      {idle.length > 0 && <li className="quiet">{t('rollout.calls.none', { names: listed(idle.map(definitionLabel)) })}</li>}
      {reverted && <li>{t('rollout.resend')} {unresolved && <a href={unresolved}>{t('rollout.resend.open')}</a>}</li>}
      {reverted && failedWork && <li>{t('rollout.repair')}</li>}
    </ul>
  )
}

function Counts({ of, since, messages }: { of: VerifiedCalls; since: string; messages: Messages }): ReactNode {
  const count = (name: 'failed' | 'rejected', outcome: string) => {
    const text = t(`rollout.calls.${name}`, { n: of.after[name] })
    const to = of.after[name] > 0 && messages({ [of.kind]: of.name, outcome, from: since })
    return to ? <a className="bad-text" style={{ textDecoration: 'underline' }} href={to}>{text}</a> : text
  }
  return (
    <li>
      <strong>{definitionLabel(of)}</strong> <span className={of.result === 'failed' ? 'bad' : 'quiet'}>{t('rollout.calls.succeeded', { n: of.after.succeeded })}, {count('failed', 'failed')}, {count('rejected', 'refused')}</span>
    </li>
  )
}

export function Unverified({ rollout }: { rollout: Rollout }): ReactNode {
  const queries = useQueryClient()
  const waiting = rollout.targets.filter((one) => one.state === 'unverified')
  const failed = waiting.filter((one) => one.result === 'failed' || one.inherited)
  const others = waiting.filter((one) => !failed.includes(one))
  const names = (some: RolloutTarget[]) => ({ names: listed(some.map((one) => one.name)) })
  return (
    <div className={`box ${failed.length > 0 ? 'bad' : 'warn'} row wrap`} role="status">
      <span className="grow">{failed.length > 0 && t('rollout.unverified.failed', names(failed))} {others.length > 0 && t('rollout.unverified', names(others))}</span>
      {waiting.some((one) => one.reason !== 'nothing_to_count') && <Button variant="default" onClick={() => resumeWaves(rollout, queries)}>{t('rollout.verifyAgain')}</Button>}
      <Button variant={failed.length > 0 ? 'default' : 'filled'} onClick={() => resumeWaves(rollout, queries, waiting.map((one) => one.cluster))}>{t('rollout.accept')}</Button>
    </div>
  )
}
