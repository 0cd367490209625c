// What came through the cluster: a list to search, and one message with all that it caused.
import type { Cluster } from '../../api/types'
import type { Route } from '../../shared/router/router'
import { Groups } from './Groups'
import { KeyTimeline } from './KeyTimeline'
import { AllMessages } from './List'
import './messages.css'
import { TraceScreen } from './Trace'

export default function MessagesScreen({ cluster, route }: { cluster: Cluster; route: Route }) {
  const cid = route.path[3]
  if (cid !== undefined) return <TraceScreen key={cid} cluster={cluster} cid={cid} chosen={route.query.message} />
  if (route.query.view === 'timeline' && route.query.key) return <KeyTimeline key={route.query.key} cluster={cluster} value={route.query.key} />
  return route.query.view === 'groups' ? <Groups cluster={cluster} service={route.query.service} /> : <AllMessages cluster={cluster} query={route.query} />
}
