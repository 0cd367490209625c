// Why a node reports a problem. A problem has only English text, so its finding supplies the translation.
import type { ReactNode } from 'react'
import type { Cluster, Finding, OdbProblem } from '../../api/types'
import { explanationOf, titleOf } from '../health/describe'
import { useHealth } from '../health/useHealth'
import { Original, ServerText } from '../ui/Cause'
import { readable } from '../ui/readable'

/** The findings that quote the problem, or else those of its object. */
export function findingsOf(problem: OdbProblem, findings: readonly Finding[]): Finding[] {
  const own = findings.filter((one) => one.kind === problem.kind && one.name === problem.name)
  const quoting = (own.length > 0 ? own : findings).filter((one) => one.detail?.includes(problem.reason))
  return quoting.length > 0 ? quoting : own
}

export function ProblemReason({ cluster, of }: { cluster: Cluster; of: OdbProblem }): ReactNode {
  const findings = findingsOf(of, useHealth(cluster)?.findings ?? [])
  if (findings.length === 0) return <ServerText text={of.reason} />
  return (
    <>
      {findings.map((one) => <div key={one.rule + one.name}><strong>{titleOf(one)}</strong><div>{readable(explanationOf(one))}</div></div>)}
      <Original text={of.reason} />
    </>
  )
}
