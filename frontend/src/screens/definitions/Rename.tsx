import { TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { useKnownIntegrations } from '../../api/integrations'
import * as api from '../../api/operations'
import { useReferences } from '../../api/queries'
import type { Cluster, Definition } from '../../api/types'
import { GateFindings } from '../../shared/changes/Consequences'
import { useSaveWarnings } from '../../shared/form/useWarnings'
import { go, href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import { followRename, followsRename, usesOf } from './integrationUses'
import { CodeUses, IntegrationLinks } from './Stops'
import { offerUndo } from './undo'

export function Rename({ cluster, definition, onClose }: { cluster: Cluster; definition: Definition; onClose: () => void }): ReactNode {
  const { kind, name: from } = definition
  const [name, setName] = useState(from)
  const references = useReferences(cluster.id, kind, from)
  const known = useKnownIntegrations(cluster.id)
  const { integrations, code } = usesOf(references.data, known.data?.items)
  const updated = integrations.filter((one) => kind === 'outgoing' && followsRename(one))
  const queries = useQueryClient()
  const refresh = () => queries.invalidateQueries({ queryKey: ['c', cluster.id] })
  const act = useMutation({
    mutationFn: async (following: string[]) => {
      const written = await api.renameDefinition(cluster.id, { kind, name: from, 'If-Match': `"${definition.version}"`, body: { name } })
      go(href(['c', cluster.id, 'd', kind, written.name]))
      onClose()
      await followRename(cluster, following, from, written.name)
      return written
    },
    onSuccess: (written, following) => {
      const back = () => {
        go(href(['c', cluster.id, 'd', kind, from]))
        void followRename(cluster, following, written.name, from).then(refresh)
      }
      offerUndo(queries, cluster, t('save.done', { revision: written.revision }), [{ op: 'rename', kind, name: written.name, version: written.version, from }], back)
      void refresh()
    },
  })
  const gate = useSaveWarnings(cluster.id, [definition], 'open') // a new name causes no further warnings
  return (
    <Confirm
      calm {...(updated.length > 0 && { cluster })} title={t('definition.renameTitle', { name: from })} action={t('definition.rename')}
      ready={name.trim() !== '' && name !== from && !references.isPending && !known.isPending} busy={act.isPending || gate.checking}
      aside={<CopyCommand cluster={cluster} words={['rename', kind, from, name]} />} onConfirm={() => gate.confirm(() => act.mutate(updated.map((one) => one.name)))} onClose={onClose}
    >
      <p>{t('definition.renameHelp')}</p>
      {updated.length > 0 && <p>{t('definition.renameUpdates', { n: updated.length })} <IntegrationLinks cluster={cluster} of={updated} />. {t('definition.renameGap')}</p>}
      <CodeUses cluster={cluster} uses={{ integrations: integrations.filter((one) => !updated.includes(one)), code }} />
      <GateFindings of={gate} />
      {act.isError && <Failed error={act.error} />}
      <TextInput label={t('column.name')} value={name} data-autofocus onChange={(event) => setName(event.currentTarget.value)} />
    </Confirm>
  )
}
