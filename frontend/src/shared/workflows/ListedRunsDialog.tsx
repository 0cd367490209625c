// Opens an action for runs of the to-do list, unless they have changed since the user saw them.
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import type { Cluster, TodoRun } from '../../api/types'
import { t } from '../../text'
import { Dialog } from '../ui/Dialog'
import { Shown } from '../ui/states'
import { ActionDialog } from './ActionDialog'
import type { Draft } from './actions'

interface Props {
  cluster: Cluster
  workflow: string
  listed: readonly TodoRun[]
  preset: Draft
  onClose: () => void
}

export function ListedRunsDialog({ cluster, workflow, listed, preset, onClose }: Props): ReactNode {
  const unchanged = useQuery({
    queryKey: ['listed-runs', cluster.id, workflow, listed.map(({ id, version }) => [id, version])], staleTime: 'static', gcTime: 0,
    queryFn: async ({ signal }) => {
      const runs = await Promise.all(listed.map(async ({ id, version, ask }) => {
        const run = await api.showWorkflowRun(cluster.id, { workflow, id, content: false }, { signal })
        return run.version === version ? [{ ...run, ...(ask && { ask }) }] : []
      }))
      return runs.flat()
    },
  })
  if (unchanged.data?.length) return <ActionDialog cluster={cluster} preset={preset} runs={unchanged.data} onClose={onClose} />
  return (
    <Dialog title={t(`workflows.action.${preset.verb}`)} size="lg" onClose={onClose}>
      <Shown of={unchanged}>{() => <div className="box warn" role="alert">{t('todo.conflict')}</div>}</Shown>
    </Dialog>
  )
}
