import { Button } from '@mantine/core'
import { Info } from 'lucide-react'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import { type Cluster, type Finding, type Status, Text } from '../../api/types'
import { href } from '../../shared/router/router'
import { ServerText } from '../../shared/ui/Cause'
import { Panel } from '../../shared/ui/Panel'
import { noticeText, unbufferedChannel } from '../../shared/ui/phrases'
import { readable } from '../../shared/ui/readable'
import { t } from '../../text'

function reports({ condition, kind, name }: Finding, warning: string): boolean {
  if (condition === 'job_failed') return warning.startsWith(Text.JobsFailed)
  return condition === 'certificate' && warning.includes(`(${kind}/${name})`)
}

function BufferButton({ cluster, warning }: { cluster: Cluster; warning: string }): ReactNode {
  const channel = unbufferedChannel(warning)
  if (channel === undefined || !may(cluster, 'developer')) return null
  return <Button variant="default" flex="none" component="a" href={href(['c', cluster.id, 'd', 'channel', channel], { tab: 'form' })}>{t('mqtt.buffer.setUp')}</Button>
}

/** The status's warnings, except those that a finding reports too. */
export function Notices({ cluster, status }: { cluster: Cluster; status: Status }) {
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
          <BufferButton cluster={cluster} warning={text} />
        </div>
      ))}
    </Panel>
  )
}
