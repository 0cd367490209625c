// What the list and the detail page both show of an integration.
import type { ReactNode } from 'react'
import type { IntegrationCounts, IntegrationEndpoint } from '../../api/types'
import { number, optionalText, t } from '../../text'

export { IntegrationStatus } from '../../shared/records/IntegrationStatus'
export { Mark, runStateOf } from '../../shared/records/Mark'

export const countNames = ['read', 'written', 'skipped', 'rejected'] as const

/** Records that a check has held for an approval do not count as rejected. */
export const countOf = (counts: IntegrationCounts, name: (typeof countNames)[number]): number =>
  name === 'rejected' ? Math.max(counts.rejected - (counts.asked ?? 0), 0) : counts[name]

export const typeText = ({ type }: IntegrationEndpoint): string => optionalText(`integrations.type.${type}`) ?? type.toUpperCase()

export function CountHeads(): ReactNode {
  return countNames.map((name) => <th key={name} className="right">{t(`integrations.${name}`)}</th>)
}

export function CountCells({ of }: { of: IntegrationCounts | undefined }): ReactNode {
  return countNames.map((name) => <td key={name} className="right integration-nowrap">{of ? number(countOf(of, name)) : '–'}</td>)
}
