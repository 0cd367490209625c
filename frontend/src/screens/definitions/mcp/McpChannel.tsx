// The tools of an MCP channel, and the configuration of its clients.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../../api/operations'
import { may } from '../../../api/role'
import type { ChannelTool, Cluster, Definition } from '../../../api/types'
import type { ChannelSpec } from '../../../shared/activity/curl'
import { href } from '../../../shared/router/router'
import type { TypedCredential } from '../../../shared/send/Credential'
import { Summarized } from '../../../shared/ui/Cause'
import { CopyCommand } from '../../../shared/ui/CopyCommand'
import { Panel } from '../../../shared/ui/Panel'
import { Blank, Shown } from '../../../shared/ui/states'
import { plainSpec } from '../../../shared/values/binding'
import { t } from '../../../text'
import { CallDialog } from './CallDialog'
import { ClientPanel } from './ClientPanel'
import { useCreatedKey } from './createdKey'
import './mcp.css'
import { isOpenObject, propertiesOf } from './schema'

export default function McpChannel({ cluster, definition }: { cluster: Cluster; definition: Definition }): ReactNode {
  const { name } = definition
  const spec = plainSpec(definition) as ChannelSpec
  const tools = useQuery({
    queryKey: ['c', cluster.id, 'tools', name], refetchInterval: 15_000,
    queryFn: ({ signal }) => api.listTools(cluster.id, { name }, { signal }),
  })
  const [tried, setTried] = useState<ChannelTool>()
  const created = useCreatedKey(cluster, spec.security ?? [])
  // It outlives the dialog, because a run is read with a second tool.
  const [credential, setCredential] = useState<TypedCredential>()
  const mayTry = spec.enabled !== false && may(cluster, 'operator')
  return (
    <>
      <Panel title={t('mcp.tools')} actions={<CopyCommand cluster={cluster} words={['tools', name]} />}>
        {spec.enabled === false && <p className="warn-text">{t('mcp.disabled')}</p>}
        <Shown of={tools}>
          {({ items, unavailable = [] }) => (
            <>
              {items.length === 0 && <Blank title={t('mcp.tools.none')} />}
              {items.map((tool) => <Tool key={tool.name} tool={tool} onTry={mayTry ? () => setTried(tool) : undefined} />)}
              {unavailable.map(({ service, problem }) => (
                <div key={service} className="mcp-tool">
                  <a href={href(['c', cluster.id, 'services', service])}>{service}</a>
                  <div className="warn-text small">{problem ? <Summarized summary={t('mcp.unsuitable')} text={problem} /> : t('mcp.unavailable')}</div>
                </div>
              ))}
            </>
          )}
        </Shown>
      </Panel>
      <ClientPanel cluster={cluster} name={name} spec={spec} created={created} />
      {tried && <CallDialog cluster={cluster} channel={name} tool={tried} credential={credential ?? created} onCredential={setCredential} onClose={() => setTried(undefined)} />}
    </>
  )
}

function Tool({ tool, onTry }: { tool: ChannelTool; onTry: (() => void) | undefined }) {
  return (
    <div className="mcp-tool" role="group" aria-label={tool.name}>
      <div className="row wrap">
        <code><strong>{tool.name}</strong></code>
        <span className="badge" data-tone={tool.read_only ? undefined : 'warning'}>{t(tool.read_only ? 'mcp.readOnly' : 'mcp.writes')}</span>
        {tool.workflow && <span className="badge" data-tone="accent">{t('workflows.workflow')}</span>}
        {!tool.service && <span className="badge">{t('mcp.generated')}</span>}
        {onTry && <Button className="push" variant="default" onClick={onTry}>{t('mcp.try')}</Button>}
      </div>
      {tool.description && <p>{tool.description}</p>}
      {tool.undocumented && <p className="warn-text small">{t('mcp.noDescription')}</p>}
      <details className="fold">
        <summary>{t('mcp.schemas')}</summary>
        <Properties title={t('mcp.arguments')} schema={tool.input} empty={t(isOpenObject(tool.input) ? 'mcp.arguments.any' : 'mcp.arguments.none')} />
        <Properties title={t('mcp.result')} schema={tool.output} empty={t('mcp.result.any')} />
      </details>
    </div>
  )
}

function Properties({ title, schema, empty }: { title: string; schema: unknown; empty: string }) {
  const properties = propertiesOf(schema)
  return (
    <table className="plain mcp-properties">
      <thead><tr><th colSpan={3}>{title}</th></tr></thead>
      <tbody>
        {properties.length === 0 && <tr><td colSpan={3} className="quiet">{empty}</td></tr>}
        {properties.map(({ path, type, required, description }) => (
          <tr key={path}><td><code>{path}</code></td><td className="quiet">{[type, required && t('mcp.required')].filter(Boolean).join(', ')}</td><td>{description}</td></tr>
        ))}
      </tbody>
    </table>
  )
}
