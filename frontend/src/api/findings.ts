// The health model of a cluster, also for clusters whose release does not compute one.
import { failedOf } from './failed'
import { fewer } from './health'
import type { ClusterHealth, Finding, Status } from './types'

export type Severity = 'ok' | 'warning' | 'critical'

/** The highest severity among the findings. */
export function severityOf(findings: readonly Pick<Finding, 'severity'>[] | undefined): Severity {
  if (!findings || findings.length === 0) return 'ok'
  return findings.some((one) => one.severity === 'critical') ? 'critical' : 'warning'
}

/** The server's health model, or the part of it that the status of an earlier release implies. */
export function clusterHealth(status: Status): ClusterHealth {
  if (status.health) return status.health
  const findings = derivedFindings(status)
  return { state: severityOf(findings), findings }
}

/** The share of the last minute's requests whose failure is a finding. Client errors never count. */
const noticeable = 0.01

function derivedFindings(status: Status): Finding[] {
  const finding = (condition: string, severity: Severity, more: Partial<Finding> = {}): Finding =>
    ({ rule: condition, condition, severity, kind: 'cluster', name: status.cluster, since: '', message: '', ...more })
  const recent = status.requests?.recent
  const share = recent && recent.count > 0 ? failedOf(recent) / recent.count : 0
  const unavailable = status.odb.state === 'down' || status.odb_group?.majority === false
  return [
    ...(status.connections_down ?? []).map((one) => finding('connection_down', 'critical', { kind: 'outgoing', name: one.name, since: one.since, detail: one.error ?? '' })),
    ...(unavailable || fewer(status.odb_group) ? [finding('odb', unavailable ? 'critical' : 'warning', { detail: status.odb.error ?? '' })] : []),
    ...(status.nodes.down > 0 ? [finding('nodes_down', 'critical', { value: status.nodes.down })] : []),
    ...(share >= noticeable ? [finding('error_rate', 'warning', { value: 100 * share })] : []),
    ...(status.problems > 0 ? [finding('problems', 'warning', { value: status.problems })] : []),
  ]
}
