// Precedes the dialog that saves: it carries the draft onto the current version, and asks about conflicts.
import { useIsMutating, useMutation, useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { IntegrationAnswers, IntegrationConflict } from '../../../api/types'
import { Confirm } from '../../../shared/ui/Confirm'
import { Dialog } from '../../../shared/ui/Dialog'
import { Failed, Loading } from '../../../shared/ui/states'
import { t } from '../../../text'
import { Conflicts, isDecided } from '../Conflicts'
import { carry } from './carry'
import { useEditing } from './context'
import { type Outcome, Save } from './Save'

export function Review({ onSaved, onClose }: { onSaved: (outcome: Outcome) => void; onClose: () => void }): ReactNode {
  const { cluster, id, draft: { model, opened, version, synced, failure } } = useEditing()
  // Each change of the cluster repeats it, except while this page is writing.
  const isIdle = useIsMutating() === 0
  const conflicts = useQuery({
    queryKey: ['c', cluster.id, 'integration-draft', id, opened?.base], enabled: !!opened && isIdle, gcTime: 0, staleTime: 0, retry: false, queryFn: () => carry(cluster.id, id),
  })
  if (conflicts.data?.length) return <Decide conflicts={conflicts.data} onChanged={() => void conflicts.refetch()} onClose={onClose} />
  if (synced === version && (!opened || conflicts.data)) return <Save key={opened?.base} onSaved={onSaved} onClose={onClose} />
  const error = conflicts.error ?? failure
  return (
    <Dialog size="xl" title={t('builder.save.title', { name: model.name })} onClose={onClose}>
      {error ? <Failed error={error} /> : <Loading />}
    </Dialog>
  )
}

function Decide({ conflicts, onChanged, onClose }: { conflicts: IntegrationConflict[]; onChanged: () => void; onClose: () => void }): ReactNode {
  const { cluster, id } = useEditing()
  const [answers, setAnswers] = useState<IntegrationAnswers>({})
  const merging = useMutation({ mutationFn: () => carry(cluster.id, id, answers), onSuccess: (open) => open.length > 0 && onChanged() })
  return (
    <Confirm calm size="xl" title={t('conflict.title')} action={t('conflict.go')} ready={isDecided(conflicts, answers)} busy={merging.isPending} onConfirm={() => merging.mutate()} onClose={onClose}>
      <p>{t('undo.draft.conflicts')}</p>
      <Conflicts of={conflicts} proposed={t('conflict.draft')} answers={answers} onChange={setAnswers} />
      {merging.isError && <Failed error={merging.error} />}
    </Confirm>
  )
}
