// The rejected records of an integration that no longer exists. Only the to-do list reports them.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { may } from '../../api/role'
import type { Cluster, IntegrationSummary, TodoItem } from '../../api/types'
import { Discard } from '../../shared/messages/Discard'
import { RejectionReason } from '../../shared/integrations/RejectionReason'
import { titleOf } from '../../shared/todo/describe'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'

export const removedItems = (items: readonly TodoItem[], existing: readonly IntegrationSummary[]): TodoItem[] =>
  items.filter(({ kind, subject }) => kind === 'rejected_records' && !existing.some(({ name, service }) => subject === name || subject === service))

export function RemovedRecords({ cluster, item }: { cluster: Cluster; item: TodoItem }): ReactNode {
  const [discarding, setDiscarding] = useState<string[]>()
  const { records = [], count } = item
  const discard = may(cluster, 'operator') && records.length > 0 && <Button variant="default" onClick={() => setDiscarding(records.map((one) => one.id))}>{t('messages.discard')}</Button>
  return (
    <Panel title={titleOf(item)} actions={discard}>
      <p className="quiet">{t('todo.help.removedIntegration')}</p>
      {records.length > 0 && (
        <table className="plain">
          <thead><tr><th>{t('integrations.file')}</th><th className="right">{t('integrations.line')}</th><th>{t('integrations.reason')}</th></tr></thead>
          <tbody>
            {records.map(({ id, file, line, reason, cause }) => (
              <tr key={id}><td className="integration-text">{file}</td><td className="right">{line}</td><td><RejectionReason cause={cause} reason={reason} /></td></tr>
            ))}
          </tbody>
        </table>
      )}
      {count > records.length && <p className="small quiet">{t('todo.omitted', { n: count - records.length })}</p>}
      {discarding && <Discard cluster={cluster} ids={discarding} onClose={() => setDiscarding(undefined)} />}
    </Panel>
  )
}
