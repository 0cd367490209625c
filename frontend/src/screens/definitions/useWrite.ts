import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { Cluster, Definition, Kind, Written } from '../../api/types'
import { go, href } from '../../shared/router/router'
import { warningsOf } from '../../shared/ui/confirmations'
import { notify } from '../../shared/ui/notice'
import { t } from '../../text'
import { hasDefaults } from './aids'
import { forgetDraft } from './draft'
import { save } from './save'
import { type Done, offerUndo } from './undo'
import type { Edit } from './useEdit'

interface Write {
  cluster: Cluster
  kind: Kind
  stored: Definition | undefined
  edit: Edit
  spec: unknown
  onDone: (written: Written) => void
  onRefused: (error: Error) => void
}

/** Saves an edit for a reason, says what became of it, and goes where a new definition belongs. */
export function useWrite({ cluster, kind, stored, edit, spec, onDone, onRefused }: Write) {
  const queries = useQueryClient()
  const list = href(['c', cluster.id, 'd', kind.name])
  const pageOf = (name: string) => href(kind.name === 'job' ? ['c', cluster.id, 'jobs', name] : ['c', cluster.id, 'd', kind.name, name])
  const tell = (written: Written) => {
    const trouble = written.problems?.find((one) => one.name === written.name)
    if (trouble) notify(t('save.notInForce', { why: trouble.reason }), true)
    for (const warning of warningsOf(written)) notify(warning, true)
    if (!written.changed) return notify(t('save.done', { revision: written.revision }))
    const done: Done = edit.version > 0
      ? { op: 'update', kind: kind.name, name: written.name, version: written.version, before: edit.base }
      : { op: 'create', kind: kind.name, name: written.name, version: written.version }
    offerUndo(queries, cluster, t('save.done', { revision: written.revision }), [done], () => { if (edit.version === 0 && location.hash.split('?')[0] === pageOf(written.name)) go(list) })
  }
  return useMutation({
    mutationFn: (reason: string) => save(cluster, { kind: kind.name, name: edit.name.trim(), spec, version: edit.version, reason }),
    onSuccess: (written) => {
      forgetDraft(cluster.id, kind.name, stored?.name ?? '')
      onDone(written)
      queries.setQueryData(['c', cluster.id, 'definition', kind.name, written.name], written)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      tell(written)
      if (!stored && !(hasDefaults(kind.name) && location.hash.split('?')[0] === list)) go(pageOf(written.name))
    },
    onError: onRefused,
  })
}
