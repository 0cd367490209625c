import { Button } from '@mantine/core'
import { useState } from 'react'
import { useIntegrationsBehind } from '../../api/integrations'
import { useTodo } from '../../api/todo'
import type { Cluster, Finding } from '../../api/types'
import { t } from '../../text'
import { href } from '../router/router'
import { severityTone, StatusBadge } from '../ui/Status'
import { For } from '../ui/time'
import { actionOf } from './action'
import { Affected } from './Affected'
import { FindingCause } from './FindingCause'
import './health.css'
import { listedTitle, rejectedRecordsOf } from './listed'

interface Props {
  cluster: Cluster
  findings: readonly Finding[]
  /** Findings that the server omitted from the list. */
  omitted?: number | undefined
  /** How many rows are shown at first. */
  limit?: number
  /** One link per finding, without cause or button. Further findings link to the overview. */
  compact?: boolean
}

/** Findings, each with the action that leads to its fix. */
export function FindingList({ cluster, findings, omitted = 0, compact = false, limit = compact ? 3 : 6 }: Props) {
  const [expanded, setExpanded] = useState(false)
  const shown = expanded ? findings : findings.slice(0, limit)
  const hidden = findings.length - shown.length + omitted
  const Row = compact ? CompactRow : FullRow
  const more = t('health.more', { n: hidden })
  return (
    <ul className="findings" data-compact={compact || undefined}>
      {shown.map((one) => <Row key={`${one.rule} ${one.kind}/${one.name}`} cluster={cluster} finding={one} />)}
      {hidden > 0 && (
        <li className="small quiet">
          {compact && <a href={href(['c', cluster.id])}>{more}</a>}
          {!compact && (shown.length < findings.length ? <button type="button" className="link" onClick={() => setExpanded(true)}>{more}</button> : more)}
        </li>
      )}
    </ul>
  )
}

function CompactRow({ cluster, finding }: { cluster: Cluster; finding: Finding }) {
  const { items } = useTodo(cluster)
  const { to } = actionOf(cluster, finding, items)
  const title = listedTitle(finding, items, useIntegrationsBehind(cluster.id, [finding.name]))
  return <li><StatusBadge tone={severityTone(finding.severity)} iconOnly /><a href={to} title={title}>{title}</a></li>
}

function FullRow({ cluster, finding }: { cluster: Cluster; finding: Finding }) {
  const { items } = useTodo(cluster)
  const { label, to } = actionOf(cluster, finding, items)
  const title = listedTitle(finding, items, useIntegrationsBehind(cluster.id, [finding.name]))
  return (
    <li data-condition={finding.condition}>
      <StatusBadge tone={severityTone(finding.severity)} iconOnly />
      <div className="grow">
        <div className="findings-title">{title}</div>
        {rejectedRecordsOf(finding, items) ? <div className="small quiet">{t('todo.help.rejected_records')}</div> : <FindingCause cluster={cluster} of={finding} />}
        <Affected cluster={cluster} of={finding.affected} />
        {finding.caused_by && <div className="small quiet">{t('health.causedBy', { name: finding.caused_by })}</div>}
      </div>
      {finding.since && <span className="small quiet findings-since"><For at={finding.since} /></span>}
      {to !== location.hash && <Button component="a" href={to} variant="default" aria-label={`${label}: ${title}`}>{label}</Button>}
    </li>
  )
}
