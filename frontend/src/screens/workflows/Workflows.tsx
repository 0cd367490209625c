// The runs of all workflows, or one run.
import { Button } from '@mantine/core'
import { ListChecks } from 'lucide-react'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { filterOf } from '../../shared/list/filter'
import { manualHref } from '../../shared/router/manual'
import { href, type Route } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { filterFields, listCommand } from '../../shared/workflows/filter'
import { Filters } from './Filters'
import { useWorkflows } from '../../shared/workflows/queries'
import { RunList } from './RunList'
import { RunPage } from './RunPage'
import './workflows.css'

export default function Workflows({ cluster, route: { path: [, , , workflow, id], query } }: { cluster: Cluster; route: Route }) {
  return workflow && id ? <RunPage key={`${workflow}/${id}`} cluster={cluster} workflow={workflow} id={id} /> : <Overview cluster={cluster} query={query} />
}

function Overview({ cluster, query }: { cluster: Cluster; query: Route['query'] }) {
  const workflows = useWorkflows(cluster.id)
  const filter = filterOf(filterFields, query)
  const create = may(cluster, 'developer') && <Button component="a" data-new href={href(['c', cluster.id, 'package'], { template: 'workflow' })}>{t('workflows.new')}</Button>
  return (
    <div className="page full">
      <PageHeader title={t('place.workflows')} help={t('workflows.help')} command={!!workflows.data?.length && { cluster, words: listCommand(filter) }}>
        {!!workflows.data?.length && create}
      </PageHeader>
      <Shown of={workflows}>
        {(all) => (all.length === 0 ? (
          <Blank icon={ListChecks} title={t('workflows.empty')}>
            <p className="quiet">{t('workflows.empty.help')}</p>
            {create} <Button variant="default" component="a" href={manualHref('tasks/workflows', cluster.id)}>{t('workflows.guide')}</Button>
          </Blank>
        ) : (
          <>
            <Filters cluster={cluster} workflows={all} filter={filter} />
            <RunList key={JSON.stringify(filter)} cluster={cluster} filter={filter} />
          </>
        ))}
      </Shown>
    </div>
  )
}
