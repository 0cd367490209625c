import { Button } from '@mantine/core'
import { Workflow } from 'lucide-react'
import { useServices } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { href } from '../router/router'
import './demo.css'

/** Leads to the guided first integration. Renders nothing once a package is deployed; compiled-in services have no hash. */
export function FirstStep({ cluster }: { cluster: Cluster }) {
  const services = useServices(cluster.id).data
  if (!services?.every((service) => !service.hash)) return null
  return (
    <section className="demo-first" aria-labelledby="demo-first">
      <Workflow size={28} aria-hidden />
      <div className="grow">
        <h2 id="demo-first">{t('first.title')}</h2>
        <p className="quiet">{t(may(cluster, 'developer') ? 'first.help' : 'first.role')}</p>
      </div>
      {may(cluster, 'developer') && <Button component="a" href={href(['c', cluster.id, 'guide'])}>{t('first.start')}</Button>}
    </section>
  )
}
