// What services share between calls: entries by their keys, to look at, change and delete.
// Caches and dictionaries are definitions and have forms of their own.
import { Button, TextInput } from '@mantine/core'
import { Braces } from 'lucide-react'
import { useMemo, useState } from 'react'
import { useKinds } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, KeyValue } from '../../api/types'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { href, replace, type Route } from '../../shared/router/router'
import { kindTitle } from '../../shared/ui/kinds'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { Tabs } from '../../shared/ui/Tabs'
import { In } from '../../shared/ui/time'
import { t } from '../../text'
import { DeleteEntries } from './DeleteEntries'
import { Dictionaries } from './Dictionaries'
import { EntryScreen } from './Entry'
import { sizeText, typeText } from './labels'
import { NewEntry } from './NewEntry'
import { useEntries } from './queries'

export default function StateScreen({ cluster, route }: { cluster: Cluster; route: Route }) {
  const key = route.path[3]
  if (key !== undefined) return <EntryScreen key={key} cluster={cluster} name={key} />
  const tab = route.query.tab === 'dictionaries' ? route.query.tab : 'entries'
  return (
    <div className="page full">
      <PageHeader title={t('place.state')} help={<>{t('state.help')} <Related cluster={cluster} /></>} command={tab === 'entries' && { cluster, words: ['kv', 'list', route.query.prefix ?? ''] }} />
      <Tabs label={t('place.state')} now={tab} tabs={[['entries', t('state.entries')], ['dictionaries', t('dictionary.title')]]} onTab={(next) => replace(href(['c', cluster.id, 'state'], { tab: next === 'entries' ? undefined : next }))} />
      {tab === 'entries' ? <Entries cluster={cluster} prefix={route.query.prefix ?? ''} /> : <Dictionaries cluster={cluster} />}
    </div>
  )
}

function Entries({ cluster, prefix }: { cluster: Cluster; prefix: string }) {
  const entries = useEntries(cluster, prefix)
  const [asked, setAsked] = useState<'new' | { rows: KeyValue[]; clear: () => void }>()
  const rows = useMemo(() => entries.data?.pages.flatMap((page) => page.items) ?? [], [entries.data])
  const columns = useMemo(() => columnsOf(), [])
  const writes = may(cluster, 'operator')
  const add = writes && <Button data-new onClick={() => setAsked('new')}>{t('state.new')}</Button>
  const selected = (picked: KeyValue[], clear: () => void) => <Button color="red" variant="light" onClick={() => setAsked({ rows: picked, clear })}>{t('action.delete')}</Button>
  return (
    <>
      <div className="row">
        <Prefix key={prefix} prefix={prefix} put={(next) => replace(href(['c', cluster.id, 'state'], { prefix: next }))} />
        {rows.length > 0 && add}
      </div>
      <Shown of={entries}>
        {() => (
          <div className="filling">
            <DataTable
              name="state" label={t('place.state')} rows={rows} columns={columns} id={(row) => row.key} text={() => ''} open={(row) => href(['c', cluster.id, 'state', row.key])}
              found={t(entries.hasNextPage ? 'state.first' : 'state.count', { n: rows.length })} {...(writes && { selected })}
              empty={<Blank icon={Braces} title={t(prefix ? 'list.nothing' : 'state.none')}><p className="quiet">{t('state.none.help')}</p>{prefix ? <Button variant="default" onClick={() => replace(href(['c', cluster.id, 'state']))}>{t('list.reset')}</Button> : add}</Blank>}
            />
            {entries.hasNextPage && <div style={{ padding: 'var(--sb-2) 0' }}><Button variant="default" loading={entries.isFetchingNextPage} onClick={() => void entries.fetchNextPage()}>{t('list.more')}</Button></div>}
          </div>
        )}
      </Shown>
      {asked === 'new' && <NewEntry cluster={cluster} onClose={() => setAsked(undefined)} />}
      {typeof asked === 'object' && <DeleteEntries cluster={cluster} keys={asked.rows.map((one) => one.key)} onClose={() => { asked.clear(); setAsked(undefined) }} />}
    </>
  )
}

/** The kinds of definitions that say how services share. */
function Related({ cluster }: { cluster: Cluster }) {
  const kinds = useKinds(cluster.id).data?.filter((kind) => ['cache', 'dictionary', 'lock', 'redis'].includes(kind.name)) ?? []
  return kinds.map((kind, i) => <span key={kind.name}>{i > 0 && ' · '}<a href={href(['c', cluster.id, 'd', kind.name])}>{kindTitle(kind)}</a></span>)
}

function Prefix({ prefix, put }: { prefix: string; put: (prefix: string) => void }) {
  const [typed, setTyped] = useState(prefix)
  return (
    <form className="row wrap grow" onSubmit={(event) => { event.preventDefault(); put(typed) }}>
      <TextInput className="grow" maw={320} type="search" aria-label={t('state.prefix')} placeholder={t('state.prefix')} data-search value={typed} onChange={(event) => setTyped(event.currentTarget.value)} />
      <Button type="submit" variant="default">{t('messages.find')}</Button>
    </form>
  )
}

const columnsOf = (): ShownColumn<KeyValue>[] => [
  { id: 'key', title: t('state.key'), standard: true, least: 240, value: (row) => row.key },
  { id: 'type', title: t('state.type'), standard: true, width: 110, value: (row) => typeText(row.type) },
  { id: 'size', title: t('state.size'), standard: true, align: 'right', width: 130, value: (row) => row.size, show: sizeText },
  { id: 'expires', title: t('state.expires'), standard: true, width: 130, value: (row) => row.expires, show: (row) => (row.expires ? <In at={row.expires} /> : <span className="quiet">{t('time.never')}</span>) },
]
