// What is read of the scheduler and its jobs, and what is asked of them.
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { allPages } from '../../api/queries'
import type { InputOf } from '../../api/request'
import { confirmed } from '../../api/role'
import type { Backfill, Cluster, PauseJobs, Run, RunJob } from '../../api/types'
import { nextOf } from '../../shared/jobs/queries'
import { wrongStates } from './troubles'

const key = (cluster: Cluster, ...rest: unknown[]) => ['c', cluster.id, 'jobs', ...rest]

export const useSchedule = (cluster: Cluster) =>
  useQuery({ queryKey: key(cluster, '.schedule'), queryFn: ({ signal }) => api.schedule(cluster.id, {}, { signal }), refetchInterval: 2_000 })

/** How all jobs stand; thousands of them are read less often. */
export const useJobs = (cluster: Cluster) =>
  useQuery({
    queryKey: key(cluster, '.all'), queryFn: ({ signal }) => allPages((page) => api.listJobs(cluster.id, page, { signal })),
    refetchInterval: ({ state }) => ((state.data?.length ?? 0) > 500 ? 30_000 : 3_000),
  })

export const useJob = (cluster: Cluster, name: string) =>
  useQuery({ queryKey: key(cluster, 'of', name), queryFn: ({ signal }) => api.showJob(cluster.id, { name }, { signal }), refetchInterval: 2_000 })

/** The next calls of several jobs, by name. */
export const useNextOf = (cluster: Cluster, names: readonly string[], n: number) =>
  useQuery({
    queryKey: key(cluster, '.next', n, ...names), refetchInterval: 30_000, placeholderData: keepPreviousData,
    queryFn: async ({ signal }) => new Map(await Promise.all(names.map(async (name) => [name, await nextOf(cluster.id, name, n, signal)] as const))),
  })

export const useLoad = (cluster: Cluster) =>
  useQuery({ queryKey: key(cluster, '.load'), queryFn: async ({ signal }) => (await api.scheduleLoad(cluster.id, {}, { signal })).items ?? [], refetchInterval: 300_000 })

/** Runs, the newest first; more tells whether there are older ones. */
export interface Runs {
  items: Run[]
  more: boolean
}

async function readRuns(cluster: Cluster, query: InputOf<typeof api.listRuns>, signal: AbortSignal): Promise<Runs> {
  const list = await api.listRuns(cluster.id, query, { signal })
  return { items: list.items ?? [], more: !!list.next }
}

export const useRuns = (cluster: Cluster, of: { job?: string; own?: boolean; limit: number }) =>
  useQuery({
    queryKey: key(cluster, '.runs', of), refetchInterval: 2_000, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => readRuns(cluster, { job: of.job, limit: of.limit, own: of.own }, signal),
  })

/** Runs of the last day among which troubles are looked for: those that went wrong, and the newest of all. */
export const useLastDay = (cluster: Cluster) =>
  useQuery({
    queryKey: key(cluster, '.day'), refetchInterval: 10_000,
    queryFn: async ({ signal }) => {
      const from = new Date(Date.now() - 86_400_000).toISOString()
      const [wrong, all] = await Promise.all([readRuns(cluster, { from, own: false, limit: 300, state: wrongStates }, signal), readRuns(cluster, { from, own: false, limit: 500 }, signal)])
      const runs = new Map([...wrong.items, ...all.items].map((run) => [run.id, run]))
      return [...runs.values()].sort((a, b) => Date.parse(b.planned) - Date.parse(a.planned))
    },
  })

export const useRun = (cluster: Cluster, id: string) =>
  useQuery({ queryKey: key(cluster, '.run', id), queryFn: ({ signal }) => api.showRun(cluster.id, { id }, { signal }), refetchInterval: ({ state }) => (state.data?.finished ? 30_000 : 1_000) })

/** Why a job was or was not called at a time, as its clocks show it. */
export const useWhy = (cluster: Cluster, name: string, at: string) =>
  useQuery({ queryKey: key(cluster, 'of', name, 'why', at), enabled: at !== '', retry: false, queryFn: ({ signal }) => api.whyNot(cluster.id, { name, at: at.replace('T', ' ') }, { signal }) })

export const runJob = (cluster: Cluster, name: string, body: RunJob) => api.runJob(cluster.id, { name, body })
export const cancelRun = (cluster: Cluster, id: string) => api.cancelRun(cluster.id, { id })
export const backfill = (cluster: Cluster, name: string, body: Backfill, signal?: AbortSignal) => api.backfill(cluster.id, { name, body }, { signal })

/** Pauses or resumes a job; without a name all of them. */
export const pause = (cluster: Cluster, name: string | undefined, body: PauseJobs): Promise<unknown> =>
  (name === undefined ? api.pauseSchedule(cluster.id, { body }, { headers: confirmed(cluster) }) : api.pauseJob(cluster.id, { name, body }, { headers: confirmed(cluster) }))
export const resume = (cluster: Cluster, name: string | undefined): Promise<unknown> => (name === undefined ? api.resumeSchedule(cluster.id) : api.resumeJob(cluster.id, { name }))
