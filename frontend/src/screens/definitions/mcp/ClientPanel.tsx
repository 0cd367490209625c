import { Button, Select } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { useNodes } from '../../../api/queries'
import type { Cluster } from '../../../api/types'
import { useTrafficURLs } from '../../../shared/activity/address'
import type { ChannelSpec } from '../../../shared/activity/curl'
import type { TypedCredential } from '../../../shared/send/Credential'
import { isTyped } from '../../../shared/send/message'
import { type Destination, readSecurity } from '../../../shared/send/queries'
import { copyText } from '../../../shared/ui/copy'
import { Copyable } from '../../../shared/ui/Copyable'
import { Panel } from '../../../shared/ui/Panel'
import { Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { clientConfiguration, isLoopback, placeholderOf } from './client'

interface Props {
  name: string
  spec: ChannelSpec
  /** The API key that the user has just created. */
  created: TypedCredential | undefined
}

export function ClientPanel({ cluster, ...props }: Props & { cluster: Cluster }): ReactNode {
  const { spec } = props
  const nodes = useNodes(cluster.id)
  const bases = useTrafficURLs(cluster) ?? []
  const security = useQuery({ queryKey: ['c', cluster.id, 'channel-security', spec.security], queryFn: ({ signal }) => readSecurity(cluster.id, spec, signal) })
  return (
    <Panel title={t('mcp.client')}>
      <Shown of={nodes}>{() => <Shown of={security}>{(all) => <Configuration {...props} bases={bases} security={all} />}</Shown>}</Shown>
    </Panel>
  )
}

function Configuration({ name, spec, created, bases, security }: Props & { bases: string[]; security: Destination['security'] }) {
  const [chosenBase, setBase] = useState<string | null>(null)
  const [chosenSecurity, setSecurity] = useState<string | null>(null)
  const base = bases.find((one) => one === chosenBase) ?? bases.find((one) => !isLoopback(one)) ?? bases[0]
  const typed = security.filter(isTyped)
  const credential = typed.find((one) => one.name === (chosenSecurity ?? created?.security)) ?? typed[0]
  if (base === undefined) return <p className="quiet">{t('mcp.client.noAddress')}</p>
  const url = base + (spec.path ?? '')
  const key = credential?.name === created?.security ? created?.secret : undefined
  return (
    <div className="mcp-client">
      <p className="quiet">{t('mcp.client.help')} {credential && !key && t('mcp.client.placeholder', { placeholder: placeholderOf(credential), name: credential.name })}</p>
      {key && <div className="box warn">{t('mcp.client.key')}</div>}
      {(bases.length > 1 || typed.length > 1) && (
        <div className="row wrap">
          {bases.length > 1 && <Select w={260} label={t('objects.address')} allowDeselect={false} data={bases} value={base} onChange={setBase} />}
          {typed.length > 1 && <Select w={260} label={t('send.security')} allowDeselect={false} data={typed.map((one) => one.name)} value={credential?.name ?? null} onChange={setSecurity} />}
        </div>
      )}
      <Copyable label={t('mcp.client')} text={clientConfiguration(name, url, credential, key)} />
      <div className="row">
        <span className="grow"><span className="quiet">{t('mcp.client.url')}</span> <code>{url}</code></span>
        <Button variant="default" onClick={() => void copyText(url)}>{t('objects.copyUrl')}</Button>
      </div>
      {isLoopback(base) && <p className="quiet small">{t('mcp.client.loopback')}</p>}
      {!isLoopback(base) && credential && base.startsWith('http:') && <p className="warn-text small">{t('mcp.client.plain')}</p>}
      {!credential && security.length > 0 && <p className="warn-text small">{t('mcp.client.untyped')}</p>}
    </div>
  )
}
