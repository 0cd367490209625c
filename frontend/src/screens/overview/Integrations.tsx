// The cluster's integrations, those with a problem first. A cluster without any shows nothing.
import type { ReactNode } from 'react'
import type { Cluster, IntegrationSummary } from '../../api/types'
import { IntegrationMark } from '../../shared/records/Mark'
import { useKnownIntegrations } from '../../shared/integrations/queries'
import { href } from '../../shared/router/router'
import { Panel } from '../../shared/ui/Panel'
import { Ago } from '../../shared/ui/time'
import { number, t } from '../../text'

const shownRows = 5

const isTroubled = ({ state, unresolved, failed = 0, last }: IntegrationSummary): number => Number(state === 'blocked' || last?.state === 'failed' || unresolved + failed > 0)

export default function Integrations({ cluster }: { cluster: Cluster }): ReactNode {
  const { data } = useKnownIntegrations(cluster.id)
  const items = data?.items.toSorted((a, b) => isTroubled(b) - isTroubled(a)) ?? []
  if (items.length === 0) return null
  const more = items.length - shownRows
  return (
    <Panel title={t('place.integrations')} actions={more > 0 && <a href={href(['c', cluster.id, 'integrations'])}>{t('todo.more', { n: more })}</a>}>
      <table className="plain">
        <thead>
          <tr>
            <th>{t('column.name')}</th><th>{t('integrations.state')}</th><th>{t('integrations.last')}</th>
            <th className="right">{t('integrations.written')}</th><th className="right">{t('integrations.records')}</th>
          </tr>
        </thead>
        <tbody>
          {items.slice(0, shownRows).map(({ name, last, total, ...condition }) => (
            <tr key={name}>
              <td><a href={href(['c', cluster.id, 'integrations', name])}>{name}</a></td>
              <td><IntegrationMark of={{ ...condition, last }} /></td>
              <td><Ago at={last?.started} /></td>
              <td className="right">{number(total.written)}</td>
              <td className="right">{number(condition.unresolved)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}
