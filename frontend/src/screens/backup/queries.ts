import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { saveFile } from '../../api/files'
import * as api from '../../api/operations'
import type { BackupFile, BackupSchedule, Cluster } from '../../api/types'

export const useSchedules = (cluster: string) =>
  useQuery<BackupSchedule[]>({
    queryKey: ['c', cluster, 'backups'],
    refetchInterval: ({ state }) => (state.data?.some((one) => one.running) ? 500 : 5_000),
    queryFn: async ({ signal }) => (await api.listBackupSchedules(cluster, {}, { signal })).items ?? [],
  })

/** Lists the destination, and again whenever a run of the schedule has ended. */
export const useFiles = (cluster: string, { name, connection, path, last, failures, running }: BackupSchedule) =>
  useQuery<BackupFile[]>({
    queryKey: ['c', cluster, 'backup-files', name, connection, path, last?.file, failures, running === undefined],
    placeholderData: (previous) => previous,
    retry: false,
    queryFn: async ({ signal }) => (await api.listBackupFiles(cluster, { name }, { signal })).items ?? [],
  })

/** Runs a schedule. It stays pending until the list shows the result. */
export function useRunSchedule(cluster: Cluster, schedule: string) {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: () => api.runBackup(cluster.id, { name: schedule }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id, 'backups'] }),
  })
}

export const useDownload = (cluster: string, schedule: string) =>
  useMutation({ mutationFn: (file: string) => saveFile(file, api.downloadBackup.request(cluster, { name: schedule, file })) })
