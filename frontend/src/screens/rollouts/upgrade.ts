// The binary upgrade of one cluster in a rollout. The cluster coordinates it and rolls it back on failure.
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, ClusterUpgrade } from '../../api/types'
import { itemText } from '../../shared/nodes/runningWork'
import type { ChosenBinary } from '../../shared/upgrade/binaries'
import { type Key, t } from '../../text'
import { isUnavailable, type Progress, wait } from './progress'
import type { Step } from './waves'

const pollMs = 1_000

/** How long a cluster may be silent while its members switch. */
const maxSilenceMs = 5 * 60_000

/** The files chosen for each rollout. The page loses its access to them when it closes. */
export const chosenBinaries = new Map<string, ChosenBinary[]>()

export const membersOf = async (cluster: string) => (await api.listUpgradeMembers(cluster)).items

const latest = (cluster: string) => api.getClusterUpgrade(cluster)

export const upgradeStep = (cluster: Cluster, interrupt: boolean): Step => async (progress, signal) => {
  const { state, upgrade: previous = '' } = progress.target(cluster.id)
  const found = await latest(cluster.id)
  const ours = state === 'applying' && (found.id ?? '') !== previous && found.binaries.every((one) => progress.rollout.binaries?.some(({ sha256 }) => sha256 === one.sha256))
  if (!ours) {
    await progress.set(cluster.id, { state: 'pending' })
    const binaries = await upload(progress, cluster.id, signal)
    // An unsupported release always interrupts, and rejects the field.
    const body = { binaries, ...(interrupt && !cluster.unsupported && { interrupt }) }
    signal.throwIfAborted()
    await progress.set(cluster.id, { state: 'applying', upgrade: found.id, detail: undefined })
    await api.beginClusterUpgrade(cluster.id, { body }, { headers: confirmed(cluster) })
  }
  await follow(progress, cluster.id, signal)
}

/** Uploads the binaries that the cluster may need and returns their hashes. The first upload pins each file. */
async function upload(progress: Progress, cluster: string, signal: AbortSignal): Promise<string[]> {
  const platforms = (await membersOf(cluster)).map((one) => one.platform)
  const hashes: string[] = []
  for (const { name, platform } of progress.rollout.binaries ?? []) {
    if (platform && !platforms.includes(platform)) continue
    const file = chosenBinaries.get(progress.rollout.id)?.find((one) => one.name === name)
    if (!file) throw new Error(t('upgrade.missing', { name }))
    signal.throwIfAborted()
    await progress.set(cluster, { detail: t('rollout.uploading', { name }) })
    const uploaded = await file.upload(cluster)
    await progress.update((now) => ({ ...now, binaries: (now.binaries ?? []).map((one) => (one.name === name && !one.sha256 ? { name, sha256: uploaded.sha256, platform: uploaded.platform } : one)) }))
    if (!progress.rollout.binaries?.some((one) => one.name === name && one.sha256 === uploaded.sha256)) throw new Error(t('rollout.otherBinary', { name }))
    hashes.push(uploaded.sha256)
  }
  return hashes
}

/** Names the work that a member is waiting for, if any is. */
function awaitedWork(now: ClusterUpgrade): string | undefined {
  const member = now.members.find((one) => one.work && !one.error)
  return member?.work && `${member.name}: ${t('work.waiting')} (${member.work.items.map(itemText).join(', ')})`
}

/** Waits for the end of the cluster's upgrade, and rejects unless it succeeded. */
async function follow(progress: Progress, cluster: string, signal: AbortSignal): Promise<void> {
  let silentSince: number | undefined
  for (;; await wait(pollMs, signal)) {
    let now: ClusterUpgrade
    try {
      now = await latest(cluster)
    } catch (error) {
      silentSince ??= Date.now()
      if (!isUnavailable(error) || Date.now() - silentSince > maxSilenceMs) throw error
      continue
    }
    silentSince = undefined
    if (now.state === 'done') return
    const state = t(`upgrade.state.${now.state}` as Key, { version: now.to ?? '' })
    if (now.ended) throw new Error([state, now.error].filter(Boolean).join('\n'))
    const detail = awaitedWork(now) ?? state
    if (detail !== progress.target(cluster).detail) await progress.set(cluster, { detail })
  }
}
