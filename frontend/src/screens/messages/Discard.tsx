// Discards failed messages after a confirmation. It stays open if any was skipped or has a warning.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { Cluster, Discarded } from '../../api/types'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { most, Rest } from '../../shared/ui/Rest'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import { discard } from './queries'

/** Small enough for one request to finish in time. */
const perRequest = 100

const needsAttention = (one: Discarded) => one.outcome !== 'discarded' || !!one.warning

export function Discard({ cluster, ids, onClose }: { cluster: Cluster; ids: string[]; onClose: () => void }) {
  const queries = useQueryClient()
  const act = useMutation({
    mutationFn: async () => {
      const items: Discarded[] = []
      for (let at = 0; at < ids.length; at += perRequest) items.push(...(await discard(cluster, ids.slice(at, at + perRequest))).items)
      return items
    },
    onSuccess: (items) => { if (!items.some(needsAttention)) onClose() },
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  const problems = act.data?.filter(needsAttention) ?? []
  if (problems.length > 0) {
    return (
      <Dialog onClose={onClose} title={t('discard.title')} size="xl">
        <p role="status"><strong>{t('discard.done', { done: act.data?.filter((one) => one.outcome === 'discarded').length ?? 0, n: ids.length })}</strong></p>
        <div className="resent">
          <table className="plain"><tbody>{problems.slice(0, most).map((one) => <tr key={one.id}><td><code>{one.id}</code></td><td>{one.error ?? one.warning}</td></tr>)}</tbody></table>
          <Rest all={problems.length} />
        </div>
        <div className="row end"><Button onClick={onClose}>{t('action.close')}</Button></div>
      </Dialog>
    )
  }
  return (
    <Confirm
      title={t('discard.title')} action={t('discard.go')} busy={act.isPending} onConfirm={() => act.mutate()} onClose={onClose}
      aside={<CopyCommand cluster={cluster} words={['messages', 'discard', ...ids]} />}
    >
      <p><strong>{t('discard.count', { n: ids.length })}</strong></p>
      <p>{t('discard.help')}</p>
      {act.error && <Failed error={act.error} />}
    </Confirm>
  )
}
