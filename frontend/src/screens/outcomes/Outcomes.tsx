// Operations that may or may not have happened, for an operator to decide.
import { Box, Button, SegmentedControl, Stack } from '@mantine/core'
import { CircleCheck } from 'lucide-react'
import { useState } from 'react'
import { may } from '../../api/role'
import type { Cluster, OnceRecord } from '../../api/types'
import { FilterBar } from '../../shared/list/FilterBar'
import { runAt } from '../../shared/router/behind'
import { Cid } from '../../shared/ui/Cid'
import { causeText, ServerText } from '../../shared/ui/Cause'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { t, time } from '../../text'
import { Decide } from '../../shared/outcomes/Decide'
import { businessKeys, decisionLabel, operation } from '../../shared/outcomes/labels'
import { useRecords, type Verb } from '../../shared/outcomes/queries'
import { Withheld } from '../../shared/outcomes/Withheld'

const columns = ['operation', 'service', 'connection', 'keys', 'started', 'outcome'] as const
const tones = { lost: 'warning', done: 'ok', running: 'running' } as const

export default function Outcomes({ cluster }: { cluster: Cluster }) {
  const [{ lost, after }, setView] = useState({ lost: true, after: '' })
  const [deciding, setDeciding] = useState<{ record: OnceRecord; verb: Verb }>()
  const records = useRecords(cluster.id, lost, after)
  const next = records.data?.next
  return (
    <div className="page">
      <PageHeader title={t('place.outcomes')} help={t('outcomes.help')} command={{ cluster, words: ['once', 'list', lost && '--lost'] }} />
      <FilterBar>
        <SegmentedControl
          aria-label={t('outcomes.column.outcome')} value={lost ? 'lost' : 'all'} onChange={(value) => setView({ lost: value === 'lost', after: '' })}
          data={[{ value: 'lost', label: t('outcomes.lost') }, { value: 'all', label: t('outcomes.all') }]}
        />
        {after && <Button variant="default" onClick={() => setView({ lost, after: '' })}>{t('outcomes.first')}</Button>}
        {next && <Button variant="default" onClick={() => setView({ lost, after: next })}>{t('outcomes.next')}</Button>}
      </FilterBar>
      <Shown of={records}>
        {({ items }) => (items.length === 0 ? (
          <Blank icon={CircleCheck} title={t(lost && !after ? 'outcomes.empty' : 'outcomes.none')} help={t('outcomes.empty.help')}>
            {lost && <Button variant="default" onClick={() => setView({ lost: false, after: '' })}>{t('outcomes.showAll')}</Button>}
          </Blank>
        ) : (
          <div className="list-frame">
            <table className="plain">
              <thead><tr>{columns.map((name) => <th key={name}>{t(`outcomes.column.${name}`)}</th>)}</tr></thead>
              <tbody>{items.map((record) => <Row key={record.key} cluster={cluster} record={record} onDecide={(verb) => setDeciding({ record, verb })} />)}</tbody>
            </table>
          </div>
        ))}
      </Shown>
      {deciding && <Decide cluster={cluster} {...deciding} onClose={() => setDeciding(undefined)} />}
    </div>
  )
}

function Row({ cluster, record, onDecide }: { cluster: Cluster; record: OnceRecord; onDecide: (verb: Verb) => void }) {
  const state = record.state === 'lost' || record.state === 'done' ? record.state : 'running'
  // A step is decided on the page of its run, which shows its input and what follows from each choice.
  const run = record.workflow && record.run && runAt(cluster.id, record.workflow, record.run)
  const verbs: Verb[] = state === 'running' || run ? [] : ['settle', 'release']
  return (
    <tr>
      <td>
        {run ? <>{t('workflows.event.step', { name: record.step ?? '' })}<div className="quiet small">{record.workflow} · {record.run}</div></> : <code>{operation(record)}</code>}
        <Withheld record={record} />
        {record.warning && <div className="warn-text">{causeText(record.cause) ?? <ServerText text={record.warning} />}</div>}
      </td>
      <td><Box w="max-content" maw={200}>{record.service ?? '–'}</Box></td>
      <td><Box w="max-content" maw={160}>{record.connection ?? '–'}</Box></td>
      <td>{businessKeys(record)}</td>
      <td><Box miw="11ch">{time(record.at)}</Box>{record.cid && <div className="small"><div className="quiet">{t('error.cid')}</div><Cid cid={record.cid} /></div>}</td>
      <td>
        <Stack gap="xs" w="max-content">
          <StatusBadge tone={tones[state]} label={t(`outcomes.${state}`)} />
          {run && <Button variant="default" component="a" href={run}>{t('workflows.open')}</Button>}
          {may(cluster, 'operator') && verbs.map((verb) => <Button key={verb} variant="default" onClick={() => onDecide(verb)}>{decisionLabel(record, verb)}</Button>)}
        </Stack>
      </td>
    </tr>
  )
}
