// Above the editor: the failure group that is being fixed, and the next step.
import { Button } from '@mantine/core'
import { Play, Send } from 'lucide-react'
import type { Cluster, FailureGroup } from '../../api/types'
import { failedSourceAt } from '../../shared/messages/fix'
import { groupsAt } from '../../shared/messages/queries'
import { errorText, titleOf } from '../../shared/messages/words'
import { messagesAt } from '../../shared/router/behind'
import { Failed } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import './fix.css'
import type { Fix } from './useFix'

interface Props {
  cluster: Cluster
  fix: Fix
  /** The hash of the deployed version. */
  deployed: string | undefined
  /** Whether the editor has changes that are not deployed. */
  edited: boolean
}

export function FixBar({ cluster, fix: { cause, groups, group, trial, resend }, deployed, edited }: Props) {
  if (!cause) return null
  if (!group) {
    if (groups.isError) return <Failed error={groups.error} retry={() => void groups.refetch()} />
    return <div className="box fix-bar" role="status">{groups.data ? <>{t('fix.none')} <a href={groupsAt(cluster.id)}>{t('fix.allGroups')}</a></> : t('state.loading')}</div>
  }
  const { sample, count } = group
  const replaced = !!group.source_version && deployed !== group.source_version
  return (
    <section className="box fix-bar" aria-label={t('fix.title')}>
      <div className="fix-cause">
        <strong className="fix-error" title={sample.error}>{errorText(sample.error)}</strong>
        <div className="quiet small">
          <a href={messagesAt(cluster.id, { cause })}>{t('failures.total', { n: count })}</a> · {t('fix.latest')} {titleOf(sample)}, <Ago at={sample.at} />
        </div>
        {replaced && <Replaced cluster={cluster} group={group} />}
        {!sample.input && <div className="warn-text small">{t('fix.noInput')}</div>}
      </div>
      <Button variant="default" leftSection={<Play size={14} aria-hidden />} disabled={!sample.input} loading={trial.isPending} onClick={() => trial.mutate(false)}>{t('fix.try')}</Button>
      {replaced && !edited && <ResendButton count={count} onClick={() => void resend()} />}
    </section>
  )
}

function Replaced({ cluster, group: { sample, source_service: service, source_version: version = '' } }: { cluster: Cluster; group: FailureGroup }) {
  return (
    <div className="small">
      {t('fix.replaced', { hash: version.slice(0, 12) })} {service && <a href={failedSourceAt(cluster.id, service, sample.place ?? '', version, sample.cid)}>{t('fix.failedVersion')}</a>}
    </div>
  )
}

export const ResendButton = ({ count, disabled = false, onClick }: { count: number; disabled?: boolean; onClick: () => void }) => (
  <Button leftSection={<Send size={14} aria-hidden />} disabled={disabled} onClick={onClick}>{t('fix.resend', { n: count })}</Button>
)
