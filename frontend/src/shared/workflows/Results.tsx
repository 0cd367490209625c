// The progress of an action and its outcome for each run. A dry run ends with the button that applies it.
import { Button, Progress as Bar } from '@mantine/core'
import type { Cluster, WorkflowOutcome } from '../../api/types'
import { runAt } from '../router/behind'
import { WarningsOf } from '../ui/Cause'
import { Dialog } from '../ui/Dialog'
import { most, Rest } from '../ui/Rest'
import { Failed } from '../ui/states'
import { t } from '../../text'
import { isChecked, type Verb } from './actions'
import { type Batch, type Progress, withoutUnavailable } from './batch'

export function Results({ cluster, verb, batch, progress, onClose }: { cluster: Cluster; verb: Verb; batch: Batch; progress: Progress; onClose: () => void }) {
  const { request, outcomes } = progress
  const { running, error } = batch
  const planned = request.dry_run === true
  const changed = outcomes.filter((one) => one.changed)
  const unchanged = outcomes.filter((one) => !one.changed)
  const remaining = request.runs.length - outcomes.length
  const failed = error !== null || unchanged.some((one) => one.code === 'unavailable')
  const processed = t('workflows.progress', { done: outcomes.length, n: request.runs.length })
  const apply = () => batch.send({ request: { ...request, dry_run: false, runs: request.runs.filter((_, i) => outcomes[i]?.changed) }, outcomes: [] })
  const checked = isChecked(verb) ? verb : 'migrate'
  return (
    <Dialog title={t(`workflows.action.${verb}`)} size="lg" closeOnClickOutside={false} onClose={onClose}>
      {running && <Bar value={100 * outcomes.length / request.runs.length} aria-label={processed} mb="sm" />}
      <p role="status">
        <strong>{remaining > 0 ? processed : t(planned ? `workflows.${checked}.plan` : `workflows.done.${verb}`, { n: changed.length })}</strong>
        {' '}{planned ? t('workflows.migrate.dryRun') : unchanged.length > 0 && t('workflows.unchanged', { n: unchanged.length })}
      </p>
      {!planned && unchanged.some((one) => one.code === 'conflict') && <div className="box warn" role="alert">{t(changed.length > 0 ? 'workflows.conflict' : 'todo.conflict')}</div>}
      {error && <><Failed error={error} /><p>{t('workflows.repeatable')}</p></>}
      {outcomes.length > 0 && <Outcomes cluster={cluster} outcomes={[...unchanged, ...changed.toSorted((a, b) => weight(b) - weight(a))]} planned={planned ? checked : undefined} />}
      <div className="row end">
        {running ? <Button variant="default" onClick={batch.stop}>{t('resend.stop')}</Button> : <Button variant="default" onClick={onClose}>{t('action.close')}</Button>}
        {!running && (remaining > 0 || failed) && <Button onClick={() => batch.send(withoutUnavailable(progress))}>{t(failed ? 'action.retry' : 'workflows.continue')}</Button>}
        {planned && remaining === 0 && changed.length > 0 && <Button disabled={running} onClick={apply}>{t(`workflows.${checked}.apply`, { n: changed.length })}</Button>}
      </div>
    </Dialog>
  )
}

/** Outcomes with warnings are shown first, because the list is truncated. */
const weight = ({ warning, detail }: WorkflowOutcome): number => (warning ? 2 : 0) + (detail ? 1 : 0)

function Outcomes({ cluster, outcomes, planned }: { cluster: Cluster; outcomes: WorkflowOutcome[]; planned: 'migrate' | 'rerun' | undefined }) {
  const [yes, no] = planned ? [t(planned === 'rerun' ? 'workflows.outcome.rerunnable' : 'workflows.outcome.movable'), t('workflows.outcome.stays')] : [t('workflows.outcome.changed'), t('workflows.outcome.unchanged')]
  return (
    <div className="run-outcomes" tabIndex={0} role="group" aria-label={t('workflows.runs')}>
      <table className="plain">
        <tbody>
          {outcomes.slice(0, most).map(({ workflow, id, changed, code, detail, ...warned }) => (
            <tr key={`${workflow}/${id}`}>
              <td><a href={runAt(cluster.id, workflow, id)} title={workflow}>{id}</a></td>
              <td>
                <span className="badge" data-tone={changed ? 'ok' : code && 'critical'}>{changed ? yes : no}</span> {detail}
                <WarningsOf of={warned} className="warn-text" />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={outcomes.length} />
    </div>
  )
}
