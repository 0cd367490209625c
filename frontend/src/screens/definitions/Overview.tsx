// The first tab of a channel or a connection.
import { Fragment } from 'react'
import { getAt } from '../../api/pointer'
import { useReferences } from '../../api/queries'
import { sees } from '../../api/role'
import type { Cluster, Definition } from '../../api/types'
import { Activity } from '../../shared/activity/Activity'
import type { ChannelSpec } from '../../shared/activity/curl'
import { Endpoint } from '../../shared/activity/Endpoint'
import { href } from '../../shared/router/router'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'
import { ChannelFiles } from './ChannelFiles'
import { securityOf, sourceOf, targetOf } from './summary'
import { PublicBadge } from './useColumns'

interface Props {
  cluster: Cluster
  definition: Definition
}

export default function Overview({ kind, ...props }: Props & { kind: 'channel' | 'outgoing' }) {
  const { cluster, definition: { name, spec } } = props
  const description = getAt(spec, ['description'])
  const listsFiles = getAt(spec, ['transport']) === 'file' && getAt(spec, ['enabled']) !== false && sees(cluster, 'operator')
  return (
    <Activity cluster={cluster} kind={kind} name={name}>
      <Panel title={t('objects.details')} className="definition-details">
        {typeof description === 'string' && <p className="quiet">{description}</p>}
        <dl className="facts">{kind === 'channel' ? <ChannelFacts {...props} /> : <ConnectionFacts {...props} />}</dl>
      </Panel>
      {kind === 'channel' && <Endpoint cluster={cluster} name={name} />}
      {listsFiles && <ChannelFiles cluster={cluster} channel={name} />}
    </Activity>
  )
}

function Links({ cluster, to }: { cluster: Cluster; to: readonly { kind: string; name: string }[] }) {
  return to.map(({ kind, name }, i) => (
    <Fragment key={`${kind}/${name}`}>{i > 0 && ', '}<a href={href(kind === 'service' ? ['c', cluster.id, 'services', name] : ['c', cluster.id, 'd', kind, name])}>{name}</a></Fragment>
  ))
}

function ChannelFacts({ cluster, definition: { spec } }: Props) {
  const { service = '', connection } = spec as ChannelSpec
  const security = securityOf(spec)
  return (
    <>
      {!security && <><dt>{t('objects.column.source')}</dt><dd>{sourceOf(spec)}</dd></>}
      {connection && <><dt>{t('objects.connection')}</dt><dd><Links cluster={cluster} to={[{ kind: 'outgoing', name: connection }]} /></dd></>}
      <dt>{t('objects.column.service')}</dt><dd><Links cluster={cluster} to={[{ kind: 'service', name: service }]} /></dd>
      {security && <><dt>{t('objects.column.security')}</dt><dd>{security.length === 0 ? <PublicBadge /> : <Links cluster={cluster} to={security.map((name) => ({ kind: 'security', name }))} />}</dd></>}
    </>
  )
}

const maxUsers = 10

function ConnectionFacts({ cluster, definition: { kind, name, spec } }: Props) {
  const references = useReferences(cluster.id, kind, name).data ?? []
  const users = [...new Map(references.map((one) => [`${one.kind}/${one.name}`, one])).values()]
  return (
    <>
      <dt>{t('objects.column.target')}</dt><dd><code>{targetOf(spec)}</code></dd>
      {users.length > 0 && (
        <>
          <dt>{t('objects.usedBy')}</dt>
          <dd>
            <Links cluster={cluster} to={users.slice(0, maxUsers)} />
            {users.length > maxUsers && <> <a href={href(['c', cluster.id, 'd', kind, name], { tab: 'references' })}>{t('bulk.more', { n: users.length - maxUsers })}</a></>}
          </dd>
        </>
      )}
    </>
  )
}
