import { keepPreviousData, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { Run, RunJob } from '../../api/types'
import { t } from '../../text'

export const nextOf = async (cluster: string, name: string, n: number, signal: AbortSignal) =>
  (await api.nextOfJob(cluster, { name, n }, { signal })).items ?? []

/** The next calls of a job as it is stored. */
export const useNext = (cluster: string, name: string, n: number) =>
  useQuery({ queryKey: ['c', cluster, 'jobs', 'of', name, 'next', n], queryFn: ({ signal }) => nextOf(cluster, name, n, signal), refetchInterval: 10_000, placeholderData: keepPreviousData })

/** When a job would be called that is not saved yet; what is shown stays until the answer to a change is there. */
export const usePreview = (cluster: string, spec: unknown, n: number, wanted: boolean) =>
  useQuery({
    queryKey: ['preview', cluster, n, spec], enabled: wanted, gcTime: 60_000, staleTime: 30_000, retry: false, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.previewJob(cluster, { body: { spec, n } }, { signal }),
  })

const pending = new Set(['planned', 'claimed', 'started'])

/** Runs a job now and waits for the result, for one minute at most. */
export async function runToEnd(cluster: string, name: string, body: RunJob = {}): Promise<Run> {
  let run = await api.runJob(cluster, { name, body })
  const deadline = Date.now() + 60_000
  while (pending.has(run.state)) {
    if (Date.now() > deadline) throw new Error(t('jobs.run.pending', { name }))
    await new Promise((resolve) => setTimeout(resolve, 250))
    run = await api.showRun(cluster, { id: run.id })
  }
  return run
}
