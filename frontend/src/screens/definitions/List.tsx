// All definitions of one kind.
import { Button, Menu } from '@mantine/core'
import { lazy, Suspense, useMemo, useState } from 'react'
import { useDefinitions } from '../../api/queries'
import { may, writerOf } from '../../api/role'
import type { Cluster, Definition, Kind } from '../../api/types'
import { translated } from '../../shared/form/labels'
import { type Field, fieldsOfKind } from '../../shared/form/model'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { useActions } from '../../shared/router/actions'
import { go, href } from '../../shared/router/router'
import { saveText } from '../../shared/ui/file'
import { kindPlural, kindTitle, newKindText } from '../../shared/ui/kinds'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Loading, Shown } from '../../shared/ui/states'
import { toYAML } from '../../shared/values/yaml'
import { t } from '../../text'
import { hasDefaults } from './aids'
import { Bulk, type BulkAct } from './Bulk'
import { useCertificateColumns } from './certificates/summaries'
import { searchText } from './columns'
import { draftsOf } from './draft'
import { newMcpChannelAt } from './mcp/creation'
import { NoDefinitions } from './NoDefinitions'
import { useColumns } from './useColumns'

const Settings = lazy(() => import('./Settings'))

const none: Definition[] = []
const id = (row: Definition) => row.name

type Column = ShownColumn<Definition>

/** Summaries follow the name. They displace the version and the time, which would not fit a small window. */
function withSummaries(generic: Column[], summaries: Column[]): Column[] {
  if (summaries.length === 0) return generic
  return generic.map((one) => (['.version', '.updated'].includes(one.id) ? { ...one, standard: false } : one)).toSpliced(1, 0, ...summaries)
}

export function DefinitionList({ cluster, kind }: { cluster: Cluster; kind: Kind }) {
  return hasDefaults(kind.name) ? <Suspense fallback={<Loading />}><Settings cluster={cluster} kind={kind} /></Suspense> : <List cluster={cluster} kind={kind} />
}

function List({ cluster, kind }: { cluster: Cluster; kind: Kind }) {
  const definitions = useDefinitions(cluster.id, kind.name)
  const [bulk, setBulk] = useState<{ rows: Definition[]; what: BulkAct; clear: () => void }>()
  const fields = useMemo(() => fieldsOfKind(kind), [kind])
  const generic = useColumns(cluster, kind, fields)
  const summaries = useCertificateColumns(cluster.id, kind.name === 'certificate' ? definitions.data ?? none : undefined)
  const columns = useMemo(() => withSummaries(generic, summaries), [generic, summaries])
  const writes = may(cluster, writerOf(kind.name))
  const make = href(['c', cluster.id, 'new', kind.name])
  const add = writes && <Button component="a" href={make} data-new>{newKindText(kind)}</Button>
  const mcp = writes && kind.name === 'channel' ? newMcpChannelAt(cluster.id) : undefined
  useActions([
    ...(writes ? [{ title: newKindText(kind), run: () => go(make) }] : []),
    ...(mcp ? [{ title: t('mcp.new'), run: () => go(mcp) }] : []),
    { title: t('list.export', { kind: kindPlural(kind) }), run: () => saveAll(kind, definitions.data ?? []), words: ['export', kind.name] },
  ])
  return (
    <div className="page full">
      <PageHeader title={kindTitle(kind)} help={translated(kind.help)} command={{ cluster, words: ['list', kind.name] }}>
        {mcp && <Button variant="default" component="a" href={mcp}>{t('mcp.new')}</Button>}
        {add}
      </PageHeader>
      {writes && <Drafts cluster={cluster} kind={kind} />}
      <Shown of={definitions}>
        {(rows) => (
          <DataTable
            name={kind.name} label={kindTitle(kind)} rows={rows} columns={columns} id={id} text={searchText}
            open={(row) => href(['c', cluster.id, 'd', kind.name, row.name])}
            empty={<NoDefinitions kind={kind} add={add} />}
            selected={(picked, clear) => <Acts kind={kind} fields={fields} writes={writes} picked={picked} onAct={(what) => setBulk({ rows: picked, what, clear })} />}
          />
        )}
      </Shown>
      {bulk && <Bulk cluster={cluster} kind={kind} fields={fields} rows={bulk.rows} what={bulk.what} onDone={() => { bulk.clear(); setBulk(undefined) }} onClose={() => setBulk(undefined)} />}
    </div>
  )
}

/** What can be done with chosen rows. A kind with a field "enabled" is switched by it. */
function Acts({ kind, fields, writes, picked, onAct }: { kind: Kind; fields: Field[]; writes: boolean; picked: Definition[]; onAct: (what: BulkAct) => void }) {
  const enabled = fields.find((field) => field.name === 'enabled' && field.type === 'boolean')
  return (
    <>
      <Menu position="bottom-start">
        <Menu.Target><Button variant="light" aria-haspopup="menu">{t('list.acts')} ▾</Button></Menu.Target>
        <Menu.Dropdown>
          {writes && enabled && <Menu.Item onClick={() => onAct({ act: 'set', field: enabled, value: true })}>{t('list.enable')}</Menu.Item>}
          {writes && enabled && <Menu.Item onClick={() => onAct({ act: 'set', field: enabled, value: false })}>{t('list.disable')}</Menu.Item>}
          {writes && <Menu.Item onClick={() => onAct({ act: 'set' })}>{t('list.setField')}</Menu.Item>}
          <Menu.Item onClick={() => saveAll(kind, picked)}>{t('list.exportChosen')}</Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {writes && <Button color="red" variant="light" onClick={() => onAct({ act: 'delete' })}>{t('action.delete')}</Button>}
    </>
  )
}

function saveAll(kind: Kind, rows: readonly Definition[]) {
  saveText(`${kind.name}.yaml`, rows.map((row) => toYAML(row.kind, row.name, row.spec)).join('---\n'), 'application/yaml')
}

/** Edits of this kind that nobody saved, so that none is forgotten. */
function Drafts({ cluster, kind }: { cluster: Cluster; kind: Kind }) {
  const drafts = draftsOf(cluster.id, kind.name)
  if (drafts.length === 0) return null
  return (
    <div className="box warn small row wrap" role="status">
      <span>{t('draft.open', { n: drafts.length })}</span>
      {drafts.map((name) => <a key={name} href={name === '' ? href(['c', cluster.id, 'new', kind.name]) : href(['c', cluster.id, 'd', kind.name, name], { tab: 'form' })}>{name || newKindText(kind)}</a>)}
    </div>
  )
}
