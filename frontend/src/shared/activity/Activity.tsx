import { Button } from '@mantine/core'
import { Workflow } from 'lucide-react'
import type { ReactNode } from 'react'
import { useDefinition } from '../../api/queries'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { usePageRange } from '../chart/range'
import { RangePicker } from '../chart/RangePicker'
import { TrafficCharts } from '../chart/TrafficCharts'
import { ConnectionState } from '../connections/Partners'
import { FindingList } from '../health/FindingList'
import { ObjectHealth } from '../health/HealthMark'
import { useHealth } from '../health/useHealth'
import { RecentMessages } from '../messages/RecentMessages'
import { href } from '../router/router'
import { Panel } from '../ui/Panel'
import { StatusBadge } from '../ui/Status'
import { plainSpec } from '../values/binding'
import './activity.css'
import { useObjectFindings } from './findings'
import { PausedMark, usePaused } from './paused'

interface Props {
  cluster: Cluster
  kind: 'channel' | 'outgoing' | 'service' | 'job'
  name: string
  /** Shown between the health and the traffic. */
  children?: ReactNode
}

/** The health, traffic and recent messages of one object. A job shows the traffic of its service. */
export function Activity({ cluster, kind, name, children }: Props) {
  const [range, onRange] = usePageRange()
  const known = useHealth(cluster) !== undefined
  const spec = plainSpec(useDefinition(cluster.id, kind, name).data) as { enabled?: boolean; service?: string } | undefined
  const findings = useObjectFindings(cluster, kind)(name, spec)
  const paused = usePaused(cluster, kind).get(name)
  const health = paused === undefined ? <ObjectHealth findings={findings} /> : <PausedMark reason={paused} findings={findings} />
  const scope = kind === 'job' ? 'service' : kind
  const subject = kind === 'job' ? spec?.service : name
  return (
    <div className="activity">
      <div className="toolbar">
        <div className="activity-state" role="status">
          {spec?.enabled === false ? <StatusBadge tone="stopped" label={t('objects.disabled')} /> : known && health}
          {kind === 'outgoing' && <ConnectionState cluster={cluster} name={name} />}
        </div>
        <Button className="push" variant="default" component="a" href={href(['c', cluster.id, 'flow'], { focus: `${kind}/${name}` })} leftSection={<Workflow size={14} aria-hidden />}>{t('objects.flow')}</Button>
        <RangePicker range={range} onRange={onRange} />
      </div>
      {findings.length > 0 && <Panel title={t('objects.attention')}><FindingList cluster={cluster} findings={findings} /></Panel>}
      {children}
      {subject !== undefined && (
        <>
          {kind === 'job' && <p className="quiet small">{t('objects.jobTraffic', { service: subject })}</p>}
          <TrafficCharts cluster={cluster} scope={scope} name={subject} range={range} onRange={onRange} height={140} />
          <RecentMessages cluster={cluster} filter={{ [scope]: subject, ...(kind === 'job' && { job: name }) }} />
        </>
      )}
    </div>
  )
}
