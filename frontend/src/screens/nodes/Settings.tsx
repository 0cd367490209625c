// The settings that a node was started with, and the source of each.
import { Checkbox } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster, Node, NodeSetting } from '../../api/types'
import { manualHref } from '../../shared/router/manual'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'

const sources = ['default', 'environment', 'file', 'flag'] as const

export function NodeSettings({ cluster, node }: { cluster: Cluster; node: Node }) {
  const [withDefaults, setWithDefaults] = useState(false)
  const settings = useQuery({
    // Settings change only when the node restarts.
    queryKey: ['c', cluster.id, 'node-settings', node.name, node.started],
    queryFn: async ({ signal }) => (await api.listNodeSettings(cluster.id, { name: node.name }, { signal })).items ?? [],
  })
  return (
    <section aria-labelledby="node-settings" style={{ paddingBottom: 'var(--sb-4)' }}>
      <h2 id="node-settings">{t('diagnostics.settings')}</h2>
      <Shown of={settings}>
        {(all) => (
          <>
            <p className="quiet">{t('diagnostics.settings.help')} <a href={manualHref('reference/node-toml', cluster.id)}>{t('diagnostics.settings.reference')}</a></p>
            <Checkbox mb="xs" label={t('diagnostics.withDefaults')} checked={withDefaults} onChange={(event) => setWithDefaults(event.currentTarget.checked)} />
            <SettingsTable rows={all.filter((one) => withDefaults || one.source !== 'default')} />
          </>
        )}
      </Shown>
    </section>
  )
}

function SettingsTable({ rows }: { rows: NodeSetting[] }) {
  if (rows.length === 0) return <p className="quiet">{t('diagnostics.allDefaults')}</p>
  return (
    <table className="plain">
      <thead><tr><th style={{ width: '24%' }}>{t('column.name')}</th><th style={{ width: '36%' }}>{t('diagnostics.value')}</th><th>{t('diagnostics.source')}</th></tr></thead>
      <tbody>
        {rows.map((one) => {
          const source = sources.find((known) => known === one.source)
          return (
            <tr key={one.key}>
              <td className="mono" title={one.help}>{one.key}</td>
              <td className="mono">{one.value || '–'}</td>
              <td>{source ? t(`diagnostics.source.${source}`) : one.source} <span className="quiet small">{one.location}</span></td>
            </tr>
          )
        })}
      </tbody>
    </table>
  )
}
