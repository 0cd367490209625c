import { lazy, type ReactNode, Suspense } from 'react'
import type { Cluster } from '../../api/types'
import { forgetRestored, useRestored } from './restored'

const AdoptRestored = lazy(async () => ({ default: (await import('./AdoptRestored')).AdoptRestored }))

/** Asks what each restored node is, until the user has decided or dismissed it. */
export function RestoredNodes({ clusters }: { clusters: Cluster[] }): ReactNode {
  return useRestored(clusters).map((one) => (
    <Suspense key={one.urls.join()}><AdoptRestored restored={one} clusters={clusters} onDismiss={() => forgetRestored(one.urls)} /></Suspense>
  ))
}
