// The members' versions, the latest cluster upgrade, and the upload of signed binaries.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { ClusterUpgrade, UpgradeBinary } from '../../api/types'
import { chooseBinaries } from '../../shared/upgrade/binaries'
import { t } from '../../text'

export const inProgress = (upgrade: ClusterUpgrade | undefined) => upgrade !== undefined && upgrade.state !== 'none' && !upgrade.ended

export const upgradeKey = (cluster: string) => ['c', cluster, 'upgrade']

export const useUpgrade = (cluster: string) =>
  useQuery({
    queryKey: upgradeKey(cluster),
    queryFn: ({ signal }) => api.getClusterUpgrade(cluster, {}, { signal }),
    refetchInterval: ({ state }) => (inProgress(state.data) ? 700 : 5_000),
  })

export const useMembers = (cluster: string) =>
  useQuery({
    queryKey: [...upgradeKey(cluster), 'members'],
    queryFn: async ({ signal }) => (await api.listUpgradeMembers(cluster, {}, { signal })).items ?? [],
    refetchInterval: 3_000,
  })

/** Asks for binaries and uploads them. */
export async function uploadBinaries(cluster: string, progress: (text: string) => void): Promise<UpgradeBinary[]> {
  const uploaded: UpgradeBinary[] = []
  const chosen = await chooseBinaries()
  for (const binary of chosen) {
    const text = t('upgrade.uploadingOne', { name: binary.name, at: uploaded.length + 1, of: chosen.length })
    progress(text)
    uploaded.push(await binary.upload(cluster, (percent) => progress(`${text} ${percent}\u00a0%`)))
  }
  return uploaded
}
