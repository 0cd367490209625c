// One service: its activity, manual calls, source, versions and dependencies.
import { Button, Tabs } from '@mantine/core'
import { useServices } from '../../api/queries'
import { may, sees } from '../../api/role'
import type { Cluster, Service } from '../../api/types'
import { Activity } from '../../shared/activity/Activity'
import { choiceLabel } from '../../shared/form/choices'
import { useTrace } from '../../shared/messages/queries'
import { mappingFile } from '../../shared/packages/files'
import { useSource } from '../../shared/packages/queries'
import { runsAt } from '../../shared/router/behind'
import { href, replace, type Route, useRoute } from '../../shared/router/router'
import { ServerText } from '../../shared/ui/Cause'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { CallsOf } from './Calls'
import { Invoke } from './Invoke'
import { Source } from './Source'
import { Versions } from './Versions'

export default function ServiceScreen({ cluster, name }: { cluster: Cluster; name: string }) {
  const services = useServices(cluster.id)
  return (
    <div className="page">
      <Shown of={services}>
        {(list) => {
          const service = list.find((one) => one.name === name)
          return service ? <One cluster={cluster} service={service} /> : <Blank title={t('definition.gone', { name })}><a href={href(['c', cluster.id, 'services'])}>{t('place.services')}</a></Blank>
        }}
      </Shown>
    </div>
  )
}

function One({ cluster, service }: { cluster: Cluster; service: Service }) {
  const { query } = useRoute()
  const calls = may(cluster, 'operator')
  const tab = ['source', 'versions', 'calls', calls && 'invoke'].find((one) => one === query.tab) || 'activity'
  const trace = useTrace(cluster, query.cid ?? '', !!query.cid && sees(cluster, 'support')).data
  const place = `${query.file}:${query.line}`
  const failed = trace?.messages.findLast((one) => one.place === place)
  const error = failed?.error ?? trace?.spans.findLast((one) => one.place === place)?.error
  return (
    <>
      <Head cluster={cluster} service={service} position={{ file: query.file, line: query.line, cause: failed?.cause }} />
      {service.problem && <div className="box bad" role="alert"><ServerText text={service.problem} /></div>}
      <Tabs value={tab} keepMounted={false} onChange={(next) => replace(href(['c', cluster.id, 'services', service.name], { tab: next ?? undefined }))}>
        <Tabs.List mb="md">
          <Tabs.Tab value="activity">{t('service.overview')}</Tabs.Tab>
          {calls && <Tabs.Tab value="invoke">{t('invoke.title')}</Tabs.Tab>}
          <Tabs.Tab value="source">{t('source.title')}</Tabs.Tab>
          <Tabs.Tab value="versions">{t('service.versions')}</Tabs.Tab>
          <Tabs.Tab value="calls">{t('calls.title')}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="activity"><Activity cluster={cluster} kind="service" name={service.name} /></Tabs.Panel>
        <Tabs.Panel value="invoke">{calls && <Invoke cluster={cluster} service={service} />}</Tabs.Panel>
        <Tabs.Panel value="source"><Source key={service.hash} cluster={cluster} service={service} place={query} error={error} /></Tabs.Panel>
        <Tabs.Panel value="versions"><Versions cluster={cluster} service={service} /></Tabs.Panel>
        <Tabs.Panel value="calls"><CallsOf cluster={cluster} service={service} /></Tabs.Panel>
      </Tabs>
    </>
  )
}

/** The editor opens at `position`. */
function Head({ cluster, service, position }: { cluster: Cluster; service: Service; position: Partial<Route['query']> }) {
  const develops = may(cluster, 'developer')
  const files = useSource(cluster.id, develops && service.engine === 'typescript' ? [service.name] : undefined, service.hash).data?.files
  const guide = (source: string) => href(['c', cluster.id, 'guide'], { service: service.name, source })
  return (
    <PageHeader
      title={service.name}
      status={service.workflow && <span className="badge" data-tone="accent">{t('workflows.workflow')}</span>}
      help={(
        <>
          {service.doc && <div className="quiet">{service.doc}</div>}
          <div className="quiet small">{choiceLabel('service.engine', service.engine)} · {service.package} {service.hash && <code title={service.hash}>{service.hash.slice(0, 12)}</code>}</div>
        </>
      )}
      menu={[
        develops && { title: t('service.expose'), to: guide('http') },
        develops && { title: t('service.schedule'), to: guide('schedule') },
        { title: t('service.definition'), to: href(['c', cluster.id, 'd', 'service', service.name]) },
      ]}
    >
      {service.workflow && sees(cluster, 'support') && <Button variant="default" component="a" href={runsAt(cluster.id, { workflow: service.name })}>{t('workflows.showRuns')}</Button>}
      {develops && (files?.['integration.yaml'] ?? files?.[mappingFile]) && <Button variant="default" component="a" href={href(['c', cluster.id, 'guide'], { edit: service.package })}>{t('builder.edit')}</Button>}
      {service.hash && develops && <Button component="a" href={href(['c', cluster.id, 'package', service.package], position)}>{t('source.edit')}</Button>}
    </PageHeader>
  )
}
