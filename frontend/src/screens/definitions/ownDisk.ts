// Warns before a backup schedule is saved with a destination that would raise the finding backup_local.
import { getAt } from '../../api/pointer'
import { useDefinition } from '../../api/queries'
import { t } from '../../text'
import type { Wanted } from './save'

/** A relative folder is in the data directory. Only a backup can find out which disk any other is on. */
export function isInDataDirectory(connection: unknown): boolean {
  const root = getAt(connection, ['folder', 'root']) ?? ''
  return getAt(connection, ['type']) === 'folder' && typeof root === 'string' && !/^([a-z]:)?[/\\]/i.test(root)
}

export function useOwnDiskWarnings(cluster: string, { kind, spec }: Wanted): string[] {
  const connection = kind === 'backup' && getAt(spec, ['enabled']) !== false && getAt(spec, ['connection'])
  const name = typeof connection === 'string' ? connection : ''
  const destination = useDefinition(cluster, 'outgoing', name, name !== '').data
  return isInDataDirectory(destination?.spec) ? [t('schedules.ownDisk', { name })] : []
}
