// The first tab of a channel or a connection.
import { Fragment, lazy, Suspense } from 'react'
import { getAt } from '../../api/pointer'
import { useReferences } from '../../api/queries'
import { sees } from '../../api/role'
import type { Cluster, Definition } from '../../api/types'
import { Activity } from '../../shared/activity/Activity'
import type { ChannelSpec } from '../../shared/activity/curl'
import { Endpoint } from '../../shared/activity/Endpoint'
import { isMcp, securityOf, servicesOf, sourceOf, targetOf } from '../../shared/activity/summary'
import { ChannelSamples } from '../../shared/rehearsal/SamplesOffer'
import { href } from '../../shared/router/router'
import { SendButton } from '../../shared/send/Send'
import { plainSpec, variablesOf } from '../../shared/values/binding'
import { t } from '../../text'
import { ChannelFiles } from './ChannelFiles'
import { BrokerChannel, DeviceChannel, DeviceConnection } from './devices/DeviceStatus'
import { isDevice } from './devices/proposed'
import { PublicBadge } from './useColumns'

const McpChannel = lazy(() => import('./mcp/McpChannel'))

interface Props {
  cluster: Cluster
  definition: Definition
}

export default function Overview({ kind, ...props }: Props & { kind: 'channel' | 'outgoing' }) {
  const { cluster, definition: { name } } = props
  const spec = plainSpec(props.definition)
  const variables = variablesOf(props.definition).map((one) => ({ kind: 'variable', name: one }))
  const description = getAt(spec, ['description'])
  const listsFiles = getAt(spec, ['transport']) === 'file' && getAt(spec, ['enabled']) !== false && sees(cluster, 'support')
  return (
    <Activity cluster={cluster} kind={kind} name={name}>
      {typeof description === 'string' && <p className="quiet">{description}</p>}
      <dl className="definition-facts">
        {kind === 'channel' ? <ChannelFacts {...props} /> : <ConnectionFacts {...props} />}
        {variables.length > 0 && <div><dt>{t('kinds.many.variable')}</dt><dd><Links cluster={cluster} to={variables} /></dd></div>}
      </dl>
      {isMcp(spec) && <Suspense><McpChannel key={`${cluster.id} ${name}`} {...props} /></Suspense>}
      {kind === 'channel' && <SendButton cluster={cluster} channel={name} />}
      {kind === 'channel' && !isMcp(spec) && <Endpoint cluster={cluster} name={name} />}
      {kind === 'channel' && !isMcp(spec) && <ChannelSamples cluster={cluster} channel={name} />}
      {isDevice(getAt(spec, ['type'])) && <DeviceConnection {...props} />}
      {isDevice(getAt(spec, ['transport'])) && <DeviceChannel {...props} />}
      {getAt(spec, ['transport']) === 'mqtt' && <BrokerChannel {...props} />}
      {listsFiles && <ChannelFiles cluster={cluster} channel={name} />}
    </Activity>
  )
}

function Links({ cluster, to }: { cluster: Cluster; to: readonly { kind: string; name: string }[] }) {
  return to.map(({ kind, name }, i) => (
    <Fragment key={`${kind}/${name}`}>{i > 0 && ', '}<a href={href(kind === 'service' ? ['c', cluster.id, 'services', name] : ['c', cluster.id, 'd', kind, name])}>{name}</a></Fragment>
  ))
}

function ChannelFacts({ cluster, definition }: Props) {
  const spec = plainSpec(definition)
  const { connection } = spec as ChannelSpec
  const security = securityOf(spec)
  return (
    <>
      {!security && <div><dt>{t('objects.column.source')}</dt><dd>{sourceOf(spec)}</dd></div>}
      {connection && <div><dt>{t('objects.connection')}</dt><dd><Links cluster={cluster} to={[{ kind: 'outgoing', name: connection }]} /></dd></div>}
      <div><dt>{t(isMcp(spec) ? 'kinds.many.service' : 'objects.column.service')}</dt><dd><Links cluster={cluster} to={servicesOf(spec).map((name) => ({ kind: 'service', name }))} /></dd></div>
      {security && <div><dt>{t('objects.column.security')}</dt><dd>{security.length === 0 ? <PublicBadge /> : <Links cluster={cluster} to={security.map((name) => ({ kind: 'security', name }))} />}</dd></div>}
    </>
  )
}

const maxUsers = 10

function ConnectionFacts({ cluster, definition }: Props) {
  const { kind, name } = definition
  const references = useReferences(cluster.id, kind, name).data ?? []
  const users = [...new Map(references.map((one) => [`${one.kind}/${one.name}`, one])).values()]
  return (
    <>
      <div><dt>{t('objects.column.target')}</dt><dd><code>{targetOf(plainSpec(definition))}</code></dd></div>
      {users.length > 0 && (
        <div>
          <dt>{t('objects.usedBy')}</dt>
          <dd>
            <Links cluster={cluster} to={users.slice(0, maxUsers)} />
            {users.length > maxUsers && <> <a href={href(['c', cluster.id, 'd', kind, name], { tab: 'references' })}>{t('bulk.more', { n: users.length - maxUsers })}</a></>}
          </dd>
        </div>
      )}
    </>
  )
}
