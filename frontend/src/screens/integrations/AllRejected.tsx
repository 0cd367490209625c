// The rejected records and failed inputs of all integrations, each of which is corrected in place.
import { Button } from '@mantine/core'
import { FileX } from 'lucide-react'
import type { ReactNode } from 'react'
import { useTodo } from '../../api/todo'
import type { Cluster, IntegrationSummary } from '../../api/types'
import { href, type Route } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { number, t } from '../../text'
import { FailedInputs } from './FailedInputs'
import './integrations.css'
import { useActivity, useIntegrations } from './queries'
import { Rejected } from './Rejected'
import { removedItems, RemovedRecords } from './RemovedRecords'

const openCount = (of: IntegrationSummary): number => of.unresolved + (of.failed ?? 0)

export default function AllRejected({ cluster, route }: { cluster: Cluster; route: Route }): ReactNode {
  const all = useIntegrations(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.rejected')} help={t('rejected.help')} command={{ cluster, words: ['integrations'] }} />
      <Shown of={all}>{({ items }) => <Lists cluster={cluster} all={items} wanted={route.query.integration} />}</Shown>
    </div>
  )
}

function Lists({ cluster, all, wanted }: { cluster: Cluster; all: IntegrationSummary[]; wanted: string | undefined }) {
  const affected = all.filter((one) => openCount(one) > 0)
  const removed = removedItems(useTodo(cluster, 5_000).items, all)
  return (
    <>
      {(affected.length > 0 || removed.length === 0) && <Affected cluster={cluster} items={affected} wanted={wanted} />}
      {removed.map((item) => <RemovedRecords key={item.id} cluster={cluster} item={item} />)}
    </>
  )
}

/** Loads the records of one integration at a time, because reading content is audited. */
function Affected({ cluster, items, wanted }: { cluster: Cluster; items: IntegrationSummary[]; wanted: string | undefined }) {
  const chosen = items.find((one) => one.name === wanted) ?? items[0]
  if (!chosen) {
    return (
      <Blank icon={FileX} title={t('rejected.empty')} help={t('rejected.empty.help')}>
        <Button variant="default" component="a" href={href(['c', cluster.id, 'integrations'])}>{t('rejected.showIntegrations')}</Button>
      </Blank>
    )
  }
  return (
    <>
      <nav className="toolbar" aria-label={t('rejected.byIntegration')}>
        {items.map((one) => (
          <Button
            key={one.name} component="a" href={href(['c', cluster.id, 'rejected'], { integration: one.name })} variant={one === chosen ? 'light' : 'default'}
            aria-current={one === chosen || undefined} rightSection={<span className="badge" data-tone="warning">{number(openCount(one))}</span>}
          >
            {one.name}
          </Button>
        ))}
        <a className="push" href={href(['c', cluster.id, 'integrations', chosen.name])}>{t('rejected.open', { name: chosen.name })}</a>
      </nav>
      <Records key={chosen.name} cluster={cluster} of={chosen} />
    </>
  )
}

function Records({ cluster, of }: { cluster: Cluster; of: IntegrationSummary }) {
  const runs = useActivity(cluster.id, of.name, !!of.failed && !of.outdated).data?.runs
  return (
    <>
      <FailedInputs cluster={cluster} of={of} runs={runs} />
      <Rejected cluster={cluster} of={of} />
    </>
  )
}
