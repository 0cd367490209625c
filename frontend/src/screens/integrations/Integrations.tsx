// The list of integrations, or the page of the one that the address names.
import { Button, TextInput } from '@mantine/core'
import { Workflow } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { may } from '../../api/role'
import type { Cluster, IntegrationEndpoint, IntegrationSummary } from '../../api/types'
import { href, type Route } from '../../shared/router/router'
import { causeText } from '../../shared/ui/Cause'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import { Actions } from './Actions'
import { Detail } from './Detail'
import './integrations.css'
import { CountCells, CountHeads, Mark, typeText } from './marks'
import { useIntegrations } from './queries'
import { detailText } from './words'

export default function Integrations({ cluster, route }: { cluster: Cluster; route: Route }): ReactNode {
  const name = route.path[3]
  return name === undefined ? <List cluster={cluster} /> : <Detail key={cluster.id + name} cluster={cluster} name={name} />
}

function List({ cluster }: { cluster: Cluster }) {
  const all = useIntegrations(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.integrations')} help={t('integrations.help')} command={{ cluster, words: ['integrations'] }}>
        {may(cluster, 'developer') && <Button component="a" href={href(['c', cluster.id, 'guide'])}>{t('place.guide')}</Button>}
      </PageHeader>
      <Shown of={all} isNew>
        {({ items }) => (items.length > 0
          ? <Table cluster={cluster} items={items} />
          : <Blank icon={Workflow} title={t('integrations.empty')}><p className="quiet">{t('integrations.empty.help')}</p></Blank>)}
      </Shown>
    </div>
  )
}

const searchText = ({ name, sources, targets }: IntegrationSummary): string =>
  [name, ...[...sources, ...targets].flatMap((one) => [typeText(one), one.connection, detailText(one)])].join(' ').toLowerCase()

function Table({ cluster, items }: { cluster: Cluster; items: IntegrationSummary[] }) {
  const [search, setSearch] = useState('')
  const found = items.filter((one) => searchText(one).includes(search.trim().toLowerCase()))
  return (
    <>
      <div className="toolbar">
        <TextInput type="search" w={280} aria-label={t('integrations.search')} placeholder={t('integrations.search')} value={search} onChange={(event) => setSearch(event.currentTarget.value)} />
      </div>
      {found.length === 0 ? <Blank title={t('integrations.noMatch')} /> : (
        <table className="plain">
          <thead>
            <tr><th>{t('column.name')}</th><th>{t('integrations.state')}</th><th>{t('integrations.last')}</th><CountHeads /><th><span className="sr">{t('integrations.actions')}</span></th></tr>
          </thead>
          <tbody>{found.map((one) => <Row key={one.name} cluster={cluster} of={one} />)}</tbody>
        </table>
      )}
    </>
  )
}

const endpointsText = (all: IntegrationEndpoint[]): string => all.map((one) => `${typeText(one)} ${detailText(one) ?? one.connection ?? ''}`).join(', ') || '–'

function Row({ cluster, of }: { cluster: Cluster; of: IntegrationSummary }) {
  return (
    <tr>
      <td className="integration-text">
        <a href={href(['c', cluster.id, 'integrations', of.name])}>{of.name}</a>
        <div className="quiet small">{endpointsText(of.sources)} → {endpointsText(of.targets)}</div>
        <div className="integration-badges">
          {of.missing && <span className="badge" data-tone="critical">{t('integrations.changed')}</span>}
          {of.unresolved > 0 && <span className="badge" data-tone="warning">{t('integrations.unresolved', { n: of.unresolved })}</span>}
          {of.failed !== undefined && <span className="badge" data-tone="critical">{t('integrations.inputs.count', { n: of.failed })}</span>}
          {of.outdated && <span className="badge" data-tone="warning">{t('integrations.outdated')}</span>}
        </div>
      </td>
      <td title={causeText(of.cause) ?? of.reason}><Mark state={of.state} /></td>
      <td className="integration-nowrap">{of.last ? <><Mark state={of.last.state} /><div className="quiet small"><Ago at={of.last.started} /></div></> : '–'}</td>
      <CountCells of={of.outdated ? undefined : of.total} />
      <td className="right"><Actions cluster={cluster} of={of} /></td>
    </tr>
  )
}
