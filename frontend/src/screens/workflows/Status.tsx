// What a run waits for or why it has stopped, with the buttons that continue it.
import { Button } from '@mantine/core'
import type { Cluster, WorkflowEvent, WorkflowRunDetail } from '../../api/types'
import { runAt, traceAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { Explained, Original, ServerText } from '../../shared/ui/Cause'
import { copyText } from '../../shared/ui/copy'
import { At, In } from '../../shared/ui/time'
import { decisionOf, isApproval, lookOf } from '../../shared/workflows/responses'
import { optionalText, t } from '../../text'
import type { Intent } from '../../shared/workflows/ActionDialog'
import { type Draft, isRetryable, mayHaveHappened, needsDecision, offered, retryingStep } from '../../shared/workflows/actions'
import { reasonLabel, spaced, shownState, stateLabel, stepLabel } from '../../shared/workflows/labels'
import { RunError } from './RunError'
import { Value } from './Timeline'

interface Props {
  cluster: Cluster
  run: WorkflowRunDetail
  onAct: (intent: Intent) => void
}

export function Status(props: Props) {
  const { id, state, reason, undoing, overdue, warning, error, moved_to: movedTo } = props.run
  return (
    <div className="run-status">
      {overdue && <div className="box warn" role="status"><strong>{stateLabel('overdue')}</strong><p>{t('workflows.overdue.help')}</p><Act {...props} preset={{ verb: 'retry' }} /></div>}
      {warning && <div className="box warn" role="status"><Explained cause={props.run.notices?.[0]?.cause} text={warning} /></div>}
      {error && <div className="box"><strong>{undoing ? t('workflows.undoing') : stateLabel(shownState(props.run))}</strong><div className="remedy"><RunError of={error} /></div></div>}
      {reason === 'closed' && <div className="box"><strong>{reasonLabel(reason)}</strong><p>{t('workflows.closed.help')}</p></div>}
      {movedTo && <div className="box"><strong>{reasonLabel('moved')}</strong><p><a href={runAt(props.cluster.id, movedTo, id)}>{t('workflows.movedTo', { name: movedTo })}</a></p></div>}
      {state === 'waiting' && <Waiting {...props} />}
      {!overdue && <Retrying {...props} />}
      {state === 'parked' && <Parked {...props} />}
      {state === 'paused' && (
        <div className="box warn">
          <strong>{stateLabel(state)}</strong>
          <p>{t('workflows.resume.help')}</p>
          <Act {...props} preset={{ verb: 'resume' }} primary />
        </div>
      )}
    </div>
  )
}

/** Renders nothing unless the role and the run allow the action. */
function Act({ cluster, run, onAct, preset, label, primary = false }: Props & { preset: Draft; label?: string; primary?: boolean }) {
  if (!offered(cluster, [run]).includes(preset.verb)) return null
  const look = preset.signal === undefined ? { variant: primary ? 'filled' : 'default' } : lookOf(preset.signal, run.awaits ?? [])
  return <Button {...look} onClick={() => onAct({ preset, runs: [run] })}>{label ?? t(`workflows.action.${preset.verb}`)}</Button>
}

function Waiting(props: Props) {
  const { awaits, due, ask, reason, open_children: children } = props.run
  if (children) return <div className="box"><strong>{t('workflows.awaitsChildren', { n: children })}</strong></div>
  if (reason === 'not_started') return <div className="box warn"><strong>{reasonLabel(reason)}</strong><p>{t('workflows.notStarted.help')} {due && <At at={due} />}</p></div>
  return (
    <div className="box">
      <strong>{awaits ? t(isApproval(awaits) ? 'workflows.awaitsApproval' : 'workflows.awaits', { names: awaits.join(', ') }) : t('workflows.sleeping')}</strong>
      {reason === 'approval' && <p className={ask ? 'run-ask' : 'quiet'}>{ask ?? t('workflows.ask.hidden')}</p>}
      <p>{due ? <>{t(awaits ? 'workflows.timeout' : 'workflows.continues')} <In at={due} /> · <At at={due} /></> : t('workflows.noTimeout')}</p>
      <div className="row wrap">
        {awaits?.map((signal) => <Act key={signal} {...props} preset={{ verb: 'signal', signal, isResponse: reason === 'approval' }} label={(reason === 'approval' && decisionOf(signal, awaits)) || t('workflows.signal.send', { name: signal })} />)}
        <Act {...props} preset={{ verb: 'extend' }} />
      </div>
    </div>
  )
}

function Retrying(props: Props) {
  const { due } = props.run
  const step = retryingStep(props.run)
  if (!step) return null
  return (
    <div className="box warn">
      <strong>{t('workflows.retrying', { step: stepLabel(step) })}</strong>
      <div className="remedy"><RunError of={step.error} /></div>
      {due && <p>{t('workflows.nextAttempt')} <In at={due} /> · <At at={due} /></p>}
      <Act {...props} preset={{ verb: 'retry' }} />
    </div>
  )
}

function Parked(props: Props) {
  const { reason = '', problem, pending = [], recorded, requested } = props.run
  const steps = pending.filter(needsDecision)
  const advice = optionalText(`workflows.advice.${reason}`)
  // A step's error already contains the server's explanation.
  const explained = advice !== undefined && steps.some((step) => step.error)
  return (
    <div className="box bad">
      <strong>{reasonLabel(reason)}</strong>
      <p>{advice}</p>
      {!explained && problem && <div className="run-problem">{advice === undefined ? <ServerText text={problem} /> : <Original text={problem} />}</div>}
      {recorded && <div className="run-values run-decision"><Request title={t('workflows.recorded')} of={recorded} /><Request title={t('workflows.requested')} of={requested} /></div>}
      {steps.map((step) => <Decision key={step.key} {...props} run={{ ...props.run, pending: [step] }} step={step} />)}
      {steps.length === 0 && <div className="row wrap"><Act {...props} preset={{ verb: 'retry' }} /></div>}
    </div>
  )
}

function Request({ title, of }: { title: string; of: WorkflowEvent | undefined }) {
  return (
    <div>
      <div className="quiet small">{title}</div>
      {of && <><strong>{optionalText(`workflows.request.${of.kind}`) ?? of.kind} {spaced(of.name)}</strong> {of.service}<Value label={t('trace.input')} value={of.input} /></>}
    </div>
  )
}

function Decision({ step, ...props }: Props & { step: WorkflowEvent }) {
  const { service = '', key = '', cid, error } = step
  const { id } = props.cluster
  const unknown = mayHaveHappened(step)
  return (
    <div className="run-decision" role="group" aria-label={stepLabel(step)}>
      <div className="row wrap"><strong>{stepLabel(step)}</strong><a href={href(['c', id, 'services', service])}>{service}</a>{cid && <a className="push" href={traceAt(id, cid)}>{t('workflows.message')}</a>}</div>
      <dl className="facts">
        {error && <><dt>{t('messages.error')}</dt><dd><RunError of={error} /></dd></>}
        <dt>{t('workflows.key')}</dt><dd><code>{key}</code> <button type="button" className="link" onClick={() => void copyText(key)}>{t('action.copy')}</button></dd>
      </dl>
      <div className="row wrap">
        {!unknown && isRetryable(step) && <Act {...props} preset={{ verb: 'retry' }} primary />}
        <Act {...props} preset={{ verb: 'settle' }} primary={unknown} />
        {unknown && <Act {...props} preset={{ verb: 'retry' }} />}
      </div>
    </div>
  )
}
