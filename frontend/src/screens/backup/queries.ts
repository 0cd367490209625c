import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { saveFile } from '../../api/files'
import { admin, adminPath } from '../../api/queries'
import { confirmed } from '../../api/role'
import type { BackupFile, BackupSchedule, Cluster, List } from '../../api/types'

const pathOf = (schedule: string) => `backups/${encodeURIComponent(schedule)}`

export const useSchedules = (cluster: string) =>
  useQuery<BackupSchedule[]>({
    queryKey: ['c', cluster, 'backups'],
    refetchInterval: ({ state }) => (state.data?.some((one) => one.running) ? 500 : 5_000),
    queryFn: async ({ signal }) => (await admin<List<BackupSchedule>>(cluster, 'backups', { signal })).items ?? [],
  })

/** Lists the destination, and again whenever a run of the schedule has ended. */
export const useFiles = (cluster: string, { name, connection, path, last, failures, running }: BackupSchedule) =>
  useQuery<BackupFile[]>({
    queryKey: ['c', cluster, 'backup-files', name, connection, path, last?.file, failures, running === undefined],
    placeholderData: (previous) => previous,
    retry: false,
    queryFn: async ({ signal }) => (await admin<List<BackupFile>>(cluster, `${pathOf(name)}/files`, { signal })).items ?? [],
  })

/** Runs or resumes a schedule. It stays pending until the list shows the result. */
export function useScheduleAction(cluster: Cluster, schedule: string, action: 'run' | 'resume') {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: () => admin<BackupSchedule>(cluster.id, `${pathOf(schedule)}/${action}`, { method: 'POST', headers: action === 'resume' ? confirmed(cluster) : {} }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id, 'backups'] }),
  })
}

export const useDownload = (cluster: string, schedule: string) =>
  useMutation({ mutationFn: (file: string) => saveFile(file, { path: adminPath(cluster, `${pathOf(schedule)}/files/${encodeURIComponent(file)}`) }) })
