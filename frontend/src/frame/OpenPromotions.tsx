import type { ReactNode } from 'react'
import { isUnfinished, useRollouts } from '../api/rollouts'
import { t } from '../text'
import { Count } from './Count'

/** The number of unfinished promotions and upgrades. */
export function OpenPromotions(): ReactNode {
  const n = useRollouts().data?.filter(isUnfinished).length ?? 0
  return <Count n={n} tone="accent" label={t('shell.unfinished', { n })} />
}
