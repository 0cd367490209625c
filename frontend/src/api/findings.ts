// The severity of a cluster's findings.
import type { Finding } from './types'

export type Severity = 'ok' | 'warning' | 'critical'

/** The highest severity among the findings. */
export function severityOf(findings: readonly Pick<Finding, 'severity'>[] | undefined): Severity {
  if (!findings || findings.length === 0) return 'ok'
  return findings.some((one) => one.severity === 'critical') ? 'critical' : 'warning'
}
