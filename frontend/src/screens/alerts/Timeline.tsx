import type { Cluster } from '../../api/types'
import { href, type Route } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { t } from '../../text'
import { EventList } from './EventList'
import './alerts.css'

/** All alert events, or those of the incident in the URL. */
export default function Timeline({ cluster, route }: { cluster: Cluster; route: Route }) {
  const { incident } = route.query
  return (
    <div className="page">
      <PageHeader
        title={t('place.timeline')}
        help={incident && <div className="quiet">{t('alerts.incident')} <code>{incident}</code> · <a href={href(['c', cluster.id, 'timeline'])}>{t('alerts.allEvents')}</a></div>}
        command={{ cluster, words: ['alerts', 'events', ...(incident ? ['--incident', incident] : [])] }}
      />
      <EventList cluster={cluster} incident={incident} limit={100} paged />
    </div>
  )
}
