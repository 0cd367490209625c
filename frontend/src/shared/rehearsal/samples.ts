// The setting with which a channel retains inputs for rehearsals.
import * as api from '../../api/operations'
import { getAt, setAt } from '../../api/pointer'
import type { Cluster, Role } from '../../api/types'
import { t } from '../../text'
import { useReadRole } from '../messages/queries'

export const offeredSamples = 200

export const samplesPath = ['messages', 'samples'] as const

/** Changes only this setting, and retains a number that another user has set meanwhile. */
export async function enableSamples(cluster: string, name: string): Promise<void> {
  const { spec, version } = await api.showDefinition(cluster, { kind: 'channel', name })
  if (getAt(spec, samplesPath)) return
  const body = { spec: setAt(spec, samplesPath, offeredSamples), reason: t('rehearsal.samples.reason') }
  await api.putDefinition(cluster, { kind: 'channel', name, 'If-Match': `"${version}"`, body })
}

/** The lowest role that may rehearse, which reveals samples. */
export const useRehearsalRole = (cluster: Cluster): Role => (useReadRole(cluster) === 'admin' ? 'admin' : 'developer')
