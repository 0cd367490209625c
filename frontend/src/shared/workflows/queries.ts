import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { type Pages, pages } from '../../api/queries'
import type { InputOf } from '../../api/request'
import type { Workflow, WorkflowRun, WorkflowRunDetail } from '../../api/types'
import type { RunFilter } from '../router/behind'
import { isOpen } from './filter'

const pageSize = 100

const listRuns = async (cluster: string, query: InputOf<typeof api.listWorkflowRuns>, signal: AbortSignal) =>
  pages(await api.listWorkflowRuns(cluster, query, { signal }))

export const useWorkflows = (cluster: string): UseQueryResult<Workflow[]> =>
  useQuery({
    queryKey: ['c', cluster, 'workflows'], staleTime: 0, refetchInterval: (query) => query.state.data !== undefined && 5000,
    queryFn: async ({ signal }) => (await api.listWorkflows(cluster, {}, { signal })).items ?? [],
  })

export const useRuns = (cluster: string, filter: RunFilter, after: string): UseQueryResult<Pages<WorkflowRun>> =>
  useQuery({
    queryKey: ['c', cluster, 'workflow-runs', filter, after], staleTime: 0, refetchInterval: 5000,
    queryFn: ({ signal }) => listRuns(cluster, { ...filter, after, limit: pageSize }, signal),
  })

/** All runs that match now. The result is never refreshed, so that an action applies to the runs that its dialog showed. */
export const useAllRuns = (cluster: string, filter: RunFilter): UseQueryResult<WorkflowRun[]> =>
  useQuery({
    queryKey: ['all-workflow-runs', cluster, filter], staleTime: 'static', gcTime: 0,
    queryFn: async ({ signal }) => {
      const all: WorkflowRun[] = []
      let after = ''
      do {
        const page = await listRuns(cluster, { ...filter, after, limit: 1000 }, signal)
        all.push(...page.items)
        after = page.next
      } while (after !== '')
      return all
    },
  })

/** A run without inputs and results, refreshed while it is open. */
export const useRun = (cluster: string, workflow: string, id: string): UseQueryResult<WorkflowRunDetail> =>
  useQuery<WorkflowRunDetail>({
    queryKey: ['c', cluster, 'workflow-run', workflow, id], staleTime: 0, refetchInterval: (query) => isOpen(query.state.data?.state ?? '') && 2000,
    queryFn: ({ signal }) => api.showWorkflowRun(cluster, { workflow, id, content: false }, { signal }),
  })

/** A run with inputs and results. Each read is audited, so it is repeated only when the run changes. */
export const useRunContent = (cluster: string, { workflow, id, version }: WorkflowRun, enabled: boolean): UseQueryResult<WorkflowRunDetail> =>
  useQuery({
    queryKey: ['workflow-run-content', cluster, workflow, id, version], enabled, staleTime: Infinity, gcTime: 0, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.showWorkflowRun(cluster, { workflow, id }, { signal }),
  })
