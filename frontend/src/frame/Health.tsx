// The cluster's health in the header, with its most severe finding.
import { useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { fewer, keepers } from '../api/health'
import { useIntegrationsBehind } from '../api/integrations'
import { currentHealth, stateOf } from '../api/reachability'
import { useOverview } from '../api/status'
import { useTodo } from '../api/todo'
import type { Cluster, Status } from '../api/types'
import { listedTitle } from '../shared/health/listed'
import { keepText } from '../shared/nodes/Keepers'
import { href } from '../shared/router/router'
import { severityTone, StateBadge, StatusBadge } from '../shared/ui/Status'
import { number, t } from '../text'
import '../shared/health/health.css'

/** The to-do items. They are reloaded when the number of unresolved messages changes, because they name their findings. */
function useItemsBehind(cluster: Cluster, status: Status | undefined) {
  const queries = useQueryClient()
  const unresolved = status?.health?.findings.reduce((sum, { condition, value = 0 }) => sum + (condition === 'unresolved' ? value : 0), 0) ?? 0
  useEffect(() => {
    if (unresolved > 0) void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'todo'] }, { cancelRefetch: false })
  }, [cluster.id, queries, unresolved])
  return useTodo(cluster).items
}

export function Health({ cluster }: { cluster: Cluster }) {
  const status = useOverview(cluster, 5_000)?.status
  const items = useItemsBehind(cluster, status)
  const health = currentHealth(cluster, status)
  const integrations = useIntegrationsBehind(cluster.id, health?.findings.map((one) => one.name) ?? [])
  if (!status || !health) return <StateBadge state={stateOf(cluster, status)} />
  const { state, findings, omitted = 0 } = health
  const [first] = findings
  const others = findings.length + omitted - 1
  return (
    <>
      <a className="health" data-state={state} href={href(['c', cluster.id])} title={findings.slice(0, 10).map((one) => listedTitle(one, items, integrations)).join('\n')}>
        <StatusBadge tone={severityTone(state)} />
        {first && <span className="cut">{listedTitle(first, items, integrations)}</span>}
        {others > 0 && <span className="badge">+{number(others)}</span>}
      </a>
      <Majority cluster={cluster} status={status} />
    </>
  )
}

/** Says that changes wait, or will when one more node fails. */
function Majority({ cluster, status }: { cluster: Cluster; status: Status }) {
  const group = status.odb_group
  if (!group || !fewer(group)) return null
  const blocked = group.awaiting_leader ? t('shell.noLeader') : t('shell.noMajority')
  return (
    <a className="partners" href={href(['c', cluster.id, 'odb'])} title={keepText(group, status.revision)}>
      <StatusBadge tone={keepers(group)} label={group.majority ? t('shell.noSpare') : blocked} />
    </a>
  )
}
