import { Info } from 'lucide-react'
import { type Finding, type Status, Text } from '../../api/types'
import { ServerText } from '../../shared/ui/Cause'
import { Panel } from '../../shared/ui/Panel'
import { noticeText } from '../../shared/ui/phrases'
import { readable } from '../../shared/ui/readable'
import { t } from '../../text'

function reports({ condition, kind, name }: Finding, warning: string): boolean {
  if (condition === 'job_failed') return warning.startsWith(Text.JobsFailed)
  return condition === 'certificate' && warning.includes(`(${kind}/${name})`)
}

/** The status's warnings, except those that a finding reports too. */
export function Notices({ status }: { status: Status }) {
  const notices = (status.warnings ?? []).filter((text) => !status.health?.findings.some((one) => reports(one, text)))
  if (notices.length === 0) return null
  return (
    <Panel title={t('overview.notices')}>
      {notices.map((text) => (
        <div key={text} className="overview-notice">
          <Info size={14} className="quiet" aria-hidden />
          <div className="grow">
            <ServerText text={text} reword={(original) => noticeText(original) ?? readable(original)} />
          </div>
        </div>
      ))}
    </Panel>
  )
}
