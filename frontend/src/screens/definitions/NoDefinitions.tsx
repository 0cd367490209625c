// The empty state of a list of definitions.
import { FilePlus } from 'lucide-react'
import type { ReactNode } from 'react'
import { kindPlural } from '../../shared/ui/kinds'
import { Blank } from '../../shared/ui/states'
import { t } from '../../text'

/** Kinds whose values belong to one cluster, so the help does not suggest a promotion. */
const perCluster = new Set(['certificate', 'secret', 'variable'])

/** `add` is the create button, or false for a role that cannot create the kind. */
export function NoDefinitions({ kind, add }: { kind: { name: string; title: string }; add: ReactNode }): ReactNode {
  if (kind.name === 'redis') return <Blank icon={FilePlus} title={t('definition.empty.redis')} help={t('definition.empty.redis.help')}>{add}</Blank>
  const help = perCluster.has(kind.name) ? 'definition.empty.create' : 'definition.empty.help'
  return <Blank icon={FilePlus} title={t('definition.empty', { kind: kindPlural(kind) })} help={t(add ? help : 'definition.empty.role')}>{add}</Blank>
}
