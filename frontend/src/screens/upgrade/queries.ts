// The members' versions, the latest cluster upgrade, and the upload of signed binaries.
import { useQuery } from '@tanstack/react-query'
import { admin } from '../../api/queries'
import type { ClusterUpgrade, List, UpgradeBinary, UpgradeMember } from '../../api/types'
import { chooseBinaries } from '../../shared/upgrade/binaries'
import { t } from '../../text'

export const inProgress = (upgrade: ClusterUpgrade | undefined) => upgrade !== undefined && upgrade.state !== 'none' && !upgrade.ended

export const upgradeKey = (cluster: string) => ['c', cluster, 'upgrade']

export const useUpgrade = (cluster: string) =>
  useQuery({
    queryKey: upgradeKey(cluster),
    queryFn: ({ signal }) => admin<ClusterUpgrade>(cluster, 'upgrade/cluster', { signal }),
    refetchInterval: ({ state }) => (inProgress(state.data) ? 700 : 5_000),
  })

export const useMembers = (cluster: string) =>
  useQuery({
    queryKey: [...upgradeKey(cluster), 'members'],
    queryFn: async ({ signal }) => (await admin<List<UpgradeMember>>(cluster, 'upgrade/cluster/members', { signal })).items ?? [],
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
