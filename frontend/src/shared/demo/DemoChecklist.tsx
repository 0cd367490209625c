import { lazy, type ReactNode, Suspense } from 'react'
import { boolean } from 'zod/mini'
import { useServices } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { useStored } from '../ui/store'
import { trafficJob } from './queries'

const Steps = lazy(() => import('./Steps'))

/** Says what the demo does and what to try. Renders nothing without the demo or the operator role, or once it is hidden. */
export function DemoChecklist({ cluster }: { cluster: Cluster }): ReactNode {
  const services = useServices(cluster.id).data?.map(({ name }) => name) ?? []
  const [hidden, setHidden] = useStored(`demo-checklist.${cluster.id}`, boolean(), false)
  if (hidden || !services.includes(trafficJob) || !may(cluster, 'operator')) return null
  return <Suspense><Steps cluster={cluster} services={services} onHide={() => setHidden(true)} /></Suspense>
}
