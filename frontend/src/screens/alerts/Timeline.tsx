import type { Cluster } from '../../api/types'
import { href, type Route } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { t } from '../../text'
import { EventList } from './EventList'
import './alerts.css'

/** All alert events, or those of the incident in the URL. */
export default function Timeline({ cluster, route }: { cluster: Cluster; route: Route }) {
  const { incident } = route.query
  return (
    <div className="page">
      <div className="head">
        <div className="grow">
          <h1>{t('place.timeline')}</h1>
          {incident && <div className="quiet">{t('alerts.incident')} <code>{incident}</code> · <a href={href(['c', cluster.id, 'timeline'])}>{t('alerts.allEvents')}</a></div>}
        </div>
        <div className="actions"><CopyCommand cluster={cluster} words={['alerts', 'events', ...(incident ? ['--incident', incident] : [])]} /></div>
      </div>
      <EventList cluster={cluster} incident={incident} limit={100} paged />
    </div>
  )
}
