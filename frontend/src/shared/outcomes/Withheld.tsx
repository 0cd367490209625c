// Says why a record has no written value.
import type { ReactNode } from 'react'
import type { OnceRecord } from '../../api/types'
import { t } from '../../text'

const reasons = ['key', 'role', 'settings'] as const

export function Withheld({ record }: { record: OnceRecord }): ReactNode {
  const reason = reasons.find((code) => code === record.withheld)
  return reason && <div className="quiet small">{t(`outcomes.withheld.${reason}`)}</div>
}
