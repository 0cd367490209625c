import { Button, Select } from '@mantine/core'
import { useQueries, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { useDefinition } from '../../api/queries'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { copyText } from '../ui/copy'
import { Panel } from '../ui/Panel'
import { Loading } from '../ui/states'
import { plainSpec } from '../values/binding'
import './activity.css'
import { useTrafficURLs } from './address'
import { type ChannelSpec, curlOf, type SecuritySpec, withParams } from './curl'

/** The URL of an HTTP channel and a curl command that calls it. It renders nothing for other channels. */
export function Endpoint({ cluster, name, fromFile = false }: { cluster: Cluster; name: string; fromFile?: boolean | undefined }) {
  const channel = plainSpec(useDefinition(cluster.id, 'channel', name).data) as ChannelSpec | undefined
  const bases = useTrafficURLs(cluster)
  const [chosen, setChosen] = useState<string | null>(null)
  if (!channel || (channel.transport ?? 'http') !== 'http') return null
  const base = bases?.find((one) => one === chosen) ?? bases?.[0]
  const select = bases && bases.length > 1 && <Select w={260} aria-label={t('objects.address')} allowDeselect={false} data={bases} value={base ?? null} onChange={setChosen} />
  return (
    <Panel title={t('objects.endpoint')} className="endpoint" actions={select}>
      {base === undefined ? <Loading /> : <Request cluster={cluster} channel={channel} base={base} fromFile={fromFile} />}
    </Panel>
  )
}

interface RequestProps {
  cluster: Cluster
  channel: ChannelSpec
  base: string
  fromFile: boolean
}

function Request(props: RequestProps) {
  const { channel, base } = props
  const socket = channel.upgrade === 'websocket'
  const url = (socket ? base.replace(/^http/, 'ws') : base) + (channel.path ?? '')
  return (
    <>
      <div className="endpoint-url">
        <span className="badge" data-tone="accent">{socket ? 'WebSocket' : channel.method ?? 'GET'}</span>
        <code>{url}</code>
        <Button variant="default" onClick={() => void copyText(url)}>{t('objects.copyUrl')}</Button>
      </div>
      {!socket && <Curl {...props} />}
    </>
  )
}

function Curl({ cluster, channel, base, fromFile }: RequestProps) {
  const service = useQuery({
    queryKey: ['c', cluster.id, 'endpoint-service', channel.service], retry: false,
    queryFn: ({ signal }) => api.showService(cluster.id, { name: channel.service ?? '' }, { signal }),
  })
  const credentials = useQueries({
    queries: (channel.security ?? []).slice(0, 20).map((name) => ({
      queryKey: ['c', cluster.id, 'endpoint-security', name],
      queryFn: async ({ signal }: { signal: AbortSignal }) => plainSpec(await api.showDefinition(cluster.id, { kind: 'security', name }, { signal })) as SecuritySpec,
    })),
  })
  if (service.isPending || credentials.some((one) => one.isPending)) return <Loading />
  const security = (credentials.find((one) => one.data && one.data.enabled !== false) ?? credentials[0])?.data
  const { command, variables, incomplete } = curlOf(base, withParams(channel, credentials.map((one) => one.data)), service.data?.input, security, fromFile)
  return (
    <>
      <div className="command">
        <details className="fold grow">
          <summary>{t('objects.curl.show')}</summary>
          <pre tabIndex={0} aria-label={t('objects.curl')}>{command}</pre>
        </details>
        <Button variant="default" onClick={() => void copyText(command)}>{t('objects.copyCurl')}</Button>
      </div>
      {incomplete && <p className="quiet small">{t('objects.incomplete')}</p>}
      {variables.length > 0 && <p className="quiet small">{t('objects.placeholders', { names: variables.join(', ') })}</p>}
    </>
  )
}
