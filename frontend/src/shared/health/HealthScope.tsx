import { createContext, type ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { useHealth } from './useHealth'

/** Whether an object without findings is healthy. It may not be if the list is missing or truncated. */
export const FindingsComplete = createContext(true)

/** Surrounds the screens of one cluster. */
export function HealthScope({ cluster, children }: { cluster: Cluster; children: ReactNode }) {
  const health = useHealth(cluster)
  return <FindingsComplete value={health !== undefined && !health.omitted}>{children}</FindingsComplete>
}
