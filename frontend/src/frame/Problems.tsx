import type { ReactNode } from 'react'
import type { Finding } from '../api/types'
import { t } from '../text'
import { problemCount } from './badges'
import { Count } from './Count'

/** The count of health findings, in the color of the most severe. */
export function Problems({ findings }: { findings: readonly Finding[] }): ReactNode {
  const n = problemCount(findings)
  const tone = findings.some((finding) => finding.severity === 'critical') ? 'critical' : 'warning'
  return <Count n={n} tone={tone} label={t(`shell.problems.${tone}`, { n })} />
}
