// The members' versions, the latest cluster upgrade, and the upload of signed binaries.
import { useQuery } from '@tanstack/react-query'
import { type OpenedFile, openFiles, shellInfo } from '../../api/files'
import { call } from '../../api/http'
import { admin, adminPath } from '../../api/queries'
import type { ClusterUpgrade, List, UpgradeBinary, UpgradeMember, UploadBinaries } from '../../api/types'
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

const suffix = '.minisig'

/** Pairs each binary with its signature. Throws if a file lacks its counterpart. */
function pairs(files: OpenedFile[]): { binary: OpenedFile; signature: OpenedFile }[] {
  const named = (name: string) => {
    const file = files.find((one) => one.name === name)
    if (!file) throw new Error(t('upgrade.missing', { name }))
    return file
  }
  const names = new Set(files.map(({ name }) => (name.endsWith(suffix) ? name.slice(0, -suffix.length) : name)))
  return [...names].map((name) => ({ binary: named(name), signature: named(name + suffix) }))
}

const base64 = (text: string) => btoa(String.fromCodePoint(...new TextEncoder().encode(text.slice(0, 4096))))

/** Asks for binaries and uploads them. The desktop window streams them from disk. */
export async function uploadBinaries(cluster: string, progress: (text: string) => void): Promise<UpgradeBinary[]> {
  const title = t('upgrade.choose')
  if ((await shellInfo())?.dialogs) {
    progress(t('upgrade.uploading'))
    return (await call<List<UpgradeBinary>>('shell/upload-binaries', { method: 'POST', body: { cluster, title } satisfies UploadBinaries })).items ?? []
  }
  const uploaded: UpgradeBinary[] = []
  const chosen = pairs((await openFiles({ title, multiple: true })).files)
  for (const { binary, signature } of chosen) {
    progress(t('upgrade.uploadingOne', { name: binary.name, at: uploaded.length + 1, of: chosen.length }))
    const headers = { 'X-Signature': base64(await signature.text()) }
    // Unlike postFile, this lets the browser stream the file from disk.
    uploaded.push(await call<UpgradeBinary>(adminPath(cluster, 'upgrade/cluster/binaries'), { method: 'POST', raw: await binary.content(), headers }))
  }
  return uploaded
}
