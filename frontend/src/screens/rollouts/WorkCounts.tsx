// The runs of a workflow or the records of an integration in a verification.
import type { ReactNode } from 'react'
import type { VerifiedCalls } from '../../api/types'
import { useIsRemoved } from '../../shared/promotion/integrations'
import { runsAt, todoAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { definitionLabel } from '../../shared/ui/kinds'
import { t } from '../../text'

/** Whether an item counts runs or records instead of calls. */
export const isWork = ({ kind }: VerifiedCalls): boolean => kind === 'workflow' || kind === 'integration'

/** For a workflow, the cluster reports parked runs as failures, and failed runs as rejections. */
export function WorkCounts({ of, cluster }: { of: VerifiedCalls; cluster: string | undefined }): ReactNode {
  const { succeeded, failed, rejected } = of.after
  const link = (n: number, text: string, to: (cluster: string) => string) =>
    (n > 0 && cluster ? <a className="bad-text" style={{ textDecoration: 'underline' }} href={to(cluster)}>{text}</a> : text)
  const removed = useIsRemoved(cluster ?? '', of.name, cluster !== undefined && of.kind === 'integration' && rejected > 0)
  const records = (id: string) => (removed ? todoAt(id) : href(['c', id, 'integrations', of.name]))
  const runs = (state: string) => (id: string) => runsAt(id, { workflow: of.name, state })
  return (
    <li>
      <strong>{definitionLabel(of)}</strong>{' '}
      <span className={of.result === 'failed' ? 'bad' : 'quiet'}>
        {of.kind === 'workflow'
          ? <>{t('rollout.runs.succeeded', { n: succeeded })}, {link(failed, t('rollout.runs.parked', { n: failed }), runs('parked'))}, {link(rejected, t('rollout.calls.failed', { n: rejected }), runs('failed'))}</>
          : <>{t('rollout.records.accepted', { n: succeeded })}, {link(rejected, t('rollout.calls.rejected', { n: rejected }), records)}</>}
      </span>
    </li>
  )
}
