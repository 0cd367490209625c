import { keepPreviousData, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { sees } from '../../api/role'
import { useTodo } from '../../api/todo'
import type { Cluster, Role, TodoItem, TodoRun, WorkflowError } from '../../api/types'
import { useReadRole } from '../../shared/messages/queries'
import { useIsRemoved } from '../../shared/promotion/integrations'
import { needsDecision } from '../../shared/workflows/actions'

/** The versions of the entries that have content. The polled list withholds it from every role. */
function versionsOf({ kind, id, runs = [], outcomes = [], removal }: TodoItem): string[] {
  if (removal) return [removal.id]
  if (kind === 'approval') return runs.map((run) => `${id} ${run.id} ${run.version}`)
  return outcomes.filter((one) => one.withheld === 'role').map((one) => `${one.key} ${one.version}`)
}

export interface Content {
  /** The item with its content. It can be older than the polled one, so entries must be matched by version. */
  item: TodoItem | undefined
  loading: boolean
  error: Error | null
  retry: () => void
}

/** Each read is audited, so all items of a cluster share one, which is repeated only when an entry with content changes. */
export function useContent(cluster: Cluster, item: TodoItem): Content {
  const readable = sees(cluster, useReadRole(cluster) as Role)
  const versions = useTodo(cluster).items.flatMap(versionsOf)
  const { data, isFetching, error, refetch } = useQuery({
    queryKey: ['todo-content', cluster.id, cluster.signed_in_as, versions], enabled: readable && versionsOf(item).length > 0,
    staleTime: Infinity, gcTime: 0, retry: false, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listTodoWithContent(cluster.id, {}, { signal }),
  })
  return { item: data?.items.find((one) => one.id === item.id), loading: isFetching, error: readable ? error : null, retry: () => void refetch() }
}

/** Whether the item lists records of an integration that no longer exists. Without a readable record, its subject is not an integration. */
export const useOrphanedRecords = (cluster: Cluster, { kind, subject, service }: TodoItem): boolean =>
  useIsRemoved(cluster.id, subject, kind === 'rejected_records' && service?.startsWith(`${subject}.`) === true)

/** The error of the step at which a run is parked. The list has it only within an English sentence. */
export function useStepError(cluster: Cluster, { kind, subject: workflow }: TodoItem, { id, version }: TodoRun): WorkflowError | undefined {
  const { data } = useQuery({
    queryKey: ['todo-run', cluster.id, workflow, id, version], enabled: kind === 'parked_run' && sees(cluster, 'support'), staleTime: Infinity, retry: false,
    queryFn: ({ signal }) => api.showWorkflowRun(cluster.id, { workflow, id, content: false }, { signal }),
  })
  return data?.pending?.find((step) => needsDecision(step) && step.error)?.error
}
