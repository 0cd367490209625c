import { Info } from 'lucide-react'
import type { Finding, Notice, Status } from '../../api/types'
import { Explained, noticesOf } from '../../shared/ui/Cause'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'

function reports({ condition, kind, name }: Finding, { cause }: Notice): boolean {
  if (condition === 'job_failed') return cause?.code === 'status_jobs_failed'
  return condition === 'certificate' && cause?.params?.source === `${kind}/${name}`
}

/** The status's warnings, except those that a finding reports too. */
export function Notices({ status }: { status: Status }) {
  const notices = noticesOf(status).filter((notice) => !status.health?.findings.some((one) => reports(one, notice)))
  if (notices.length === 0) return null
  return (
    <Panel title={t('overview.notices')}>
      {notices.map(({ text, cause }) => (
        <div key={text} className="overview-notice">
          <Info size={14} className="quiet" aria-hidden />
          <div className="grow">
            <Explained cause={cause} text={text} />
          </div>
        </div>
      ))}
    </Panel>
  )
}
