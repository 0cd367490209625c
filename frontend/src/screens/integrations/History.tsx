// The changes of an integration: who, when, why and what.
import { Button } from '@mantine/core'
import { useInfiniteQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster, IntegrationHistoryEntry } from '../../api/types'
import { IntegrationChanges } from '../../shared/changes/IntegrationChanges'
import { href } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { actorLabel, revisionReason } from '../../shared/ui/recorded'
import { Blank, Failed, Loading } from '../../shared/ui/states'
import { t, time } from '../../text'
import './integrations.css'

/** Without a revision, it is the latest change. */
export interface UndoChoice {
  revision?: number
  restore?: boolean
}

interface Props {
  cluster: Cluster
  name: string
  onChoose: (choice: UndoChoice) => void
  onClose: () => void
}

export function History({ cluster, name, onChoose, onClose }: Props): ReactNode {
  const history = useInfiniteQuery({
    queryKey: ['c', cluster.id, 'integration-history', name], gcTime: 0, initialPageParam: undefined as number | undefined,
    queryFn: ({ pageParam, signal }) => api.integrationHistory(cluster.id, { name, before: pageParam }, { signal }),
    getNextPageParam: ({ next }) => (next ? Number(next) : undefined),
  })
  const versions = history.data?.pages.flatMap((page) => page.items)
  const actions = ({ revision, op }: IntegrationHistoryEntry, isCurrent: boolean): ReactNode => may(cluster, 'developer') && op !== 'delete' && (
    <>
      {!isCurrent && <Button variant="default" onClick={() => onChoose({ revision, restore: true })}>{t('undo.restore')}</Button>}
      {(isCurrent || op === 'update') && <Button variant="default" onClick={() => onChoose({ revision })}>{t('undo.change')}</Button>}
    </>
  )
  return (
    <Dialog size="xl" title={t('undo.history.title', { name })} onClose={onClose}>
      {history.isPending && <Loading />}
      {versions?.length === 0 && <Blank title={t('undo.history.empty')} />}
      <ul className="integration-versions">
        {versions?.map((one, i) => (
          <li key={one.revision} aria-label={t('undo.revision', { revision: one.revision })}>
            <div className="row wrap"><VersionLine cluster={cluster} of={one} />{i === 0 && <span className="badge">{t('conflict.now')}</span>}{actions(one, i === 0)}</div>
            {one.diff ? <IntegrationChanges diff={one.diff} /> : <p className="small">{t(one.op === 'create' || one.op === 'delete' ? `undo.history.${one.op}` : 'undo.history.unknown')}</p>}
          </li>
        ))}
      </ul>
      {history.isError && <Failed error={history.error} retry={() => void history.refetch()} />}
      <div className="row end dialog-buttons">
        <span className="grow"><CopyCommand cluster={cluster} words={['integrations', 'history', name]} /></span>
        {history.hasNextPage && <Button variant="default" loading={history.isFetchingNextPage} onClick={() => void history.fetchNextPage()}>{t('list.more')}</Button>}
      </div>
    </Dialog>
  )
}

export function VersionLine({ cluster, of }: { cluster: Cluster; of: IntegrationHistoryEntry }): ReactNode {
  return (
    <div className="grow">
      <strong>{time(of.at)} · {actorLabel(of.actor)}</strong>
      <div className="small quiet">
        <a href={href(['c', cluster.id, 'history', String(of.revision)])}>{t('undo.revision', { revision: of.revision })}</a>{of.reason && ` · ${revisionReason(of)}`}
      </div>
    </div>
  )
}
