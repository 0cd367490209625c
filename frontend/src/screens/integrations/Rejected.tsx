// The rejected records of an integration. Each is an unresolved message, so the dialogs of messages apply.
import { Button, Checkbox, TextInput } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { may } from '../../api/role'
import type { Cluster, IntegrationRejectedRecord, IntegrationSummary } from '../../api/types'
import { Discard } from '../../shared/messages/Discard'
import { groupsAt } from '../../shared/messages/queries'
import { ResendDialog } from '../../shared/messages/Resend'
import { RejectionReason } from '../../shared/integrations/RejectionReason'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
import { useSettled } from '../../shared/ui/useSettled'
import { number, optionalText, t, time } from '../../text'
import { CorrectRecord } from '../../shared/records/CorrectRecord'
import { editorAt, useRejected } from './queries'

export function Rejected({ cluster, of }: { cluster: Cluster; of: IntegrationSummary }): ReactNode {
  const [search, setSearch] = useState('')
  const [after, setAfter] = useState('')
  const [checked, setChecked] = useState<string[]>([])
  const [dialog, setDialog] = useState<{ resend?: string[]; discard?: string[]; correct?: IntegrationRejectedRecord }>({})
  const page = useRejected(cluster.id, of, { q: useSettled(search.trim(), 300), after })
  const { items = [], next } = page.data ?? {}
  const ids = items.map((one) => one.id).filter((id) => checked.includes(id))
  const close = () => setDialog({})
  const any = items.length > 0 || search + after !== ''
  const empty = of.failed ? 'integrations.records.onlyInputs' : 'integrations.records.empty'
  return (
    <Panel title={t('integrations.records')} actions={of.unresolved > 0 && <a href={groupsAt(cluster.id, of.service)}>{t('integrations.records.all', { n: of.unresolved })}</a>}>
      {any && (
        <div className="toolbar">
          <TextInput type="search" w={280} maxLength={200} aria-label={t('integrations.records.search')} placeholder={t('integrations.records.search')} value={search} onChange={(event) => { setSearch(event.currentTarget.value); setAfter('') }} />
          {may(cluster, 'operator') && (['resend', 'discard'] as const).map((verb) => <Button key={verb} variant="default" disabled={ids.length === 0} onClick={() => setDialog({ [verb]: ids })}>{t(`${verb}.go`)}</Button>)}
          {after && <Button variant="default" onClick={() => setAfter('')}>{t('outcomes.first')}</Button>}
          {next && <Button variant="default" onClick={() => setAfter(next)}>{t('outcomes.next')}</Button>}
        </div>
      )}
      <Shown of={page}>
        {() => (items.length === 0
          ? <p className="quiet">{t(any ? 'list.nothing' : empty)}</p>
          : <Table cluster={cluster} name={of.name} items={items} ids={ids} onCheck={setChecked} onCorrect={(correct) => setDialog({ correct })} />)}
      </Shown>
      {dialog.resend && <ResendDialog cluster={cluster} ids={dialog.resend} onClose={close} />}
      {dialog.discard && <Discard cluster={cluster} ids={dialog.discard} onClose={close} />}
      {dialog.correct && <CorrectRecord cluster={cluster} of={items.find(({ id }) => id === dialog.correct?.id) ?? dialog.correct} onClose={close} />}
    </Panel>
  )
}

interface TableProps {
  cluster: Cluster
  name: string
  items: IntegrationRejectedRecord[]
  ids: string[]
  onCheck: (ids: string[]) => void
  onCorrect: (record: IntegrationRejectedRecord) => void
}

function Table({ cluster, name, items, ids, onCheck, onCorrect }: TableProps) {
  const [operates, all] = [may(cluster, 'operator'), ids.length === items.length]
  const toggle = (id: string) => onCheck(ids.includes(id) ? ids.filter((other) => other !== id) : [...ids, id])
  return (
    <table className="plain">
      <thead>
        <tr>
          {operates && <th><Checkbox aria-label={t('integrations.records.selectAll')} checked={all} indeterminate={!all && ids.length > 0} onChange={() => onCheck(all ? [] : items.map((one) => one.id))} /></th>}
          <th>{t('integrations.file')}</th><th className="right">{t('integrations.line')}</th><th>{t('outcomes.column.keys')}</th><th>{t('integrations.reason')}</th>
          {operates && <th><span className="sr">{t('integrations.actions')}</span></th>}
        </tr>
      </thead>
      <tbody>
        {items.map((one) => (
          <tr key={one.id}>
            {operates && <td><Checkbox aria-label={t('integrations.records.select', { n: one.line })} checked={ids.includes(one.id)} onChange={() => toggle(one.id)} /></td>}
            <td className="integration-text">{one.file}<div className="quiet small">{time(one.at)}</div></td>
            <td className="right integration-nowrap">{number(one.line)}</td>
            <td className="integration-text">{Object.entries(one.keys ?? {}).map(([key, values]) => <div key={key}><span className="quiet">{key}</span> {values.slice(0, 5).join(', ')}{values.length > 5 && ', …'}</div>)}</td>
            <td>
              <RejectionReason cause={one.cause} reason={one.reason} />
              {one.count > 1 && <div className="quiet small">{t('integrations.records.group', { n: one.count })}</div>}
              {one.closed && <div className="small"><strong>{optionalText(`integrations.records.closed.${one.closed}`)}</strong></div>}
              {one.held && !one.closed && <div className="warn-text small">{t('integrations.records.held')}</div>}
              {one.delivered && <div className="quiet small">{t('integrations.records.delivered', { targets: one.delivered.join(', ') })}</div>}
              {one.missing?.some((path) => !path.startsWith('$responses.')) && may(cluster, 'developer') && <div><a href={editorAt(cluster.id, name, one.id)}>{t('integrations.changed.open')}</a></div>}
            </td>
            {operates && <td className="right"><Button variant="default" onClick={() => onCorrect(one)}>{t('integrations.correct')}</Button></td>}
          </tr>
        ))}
      </tbody>
    </table>
  )
}
