// Two clusters, or two revisions, side by side: what only one has, what differs, and copying
// chosen objects from the first to the second.
import { Button, NumberInput, Select } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { GitCompareArrows } from 'lucide-react'
import { type ReactNode, useMemo, useState } from 'react'
import * as api from '../../api/operations'
import { useFixed, useKinds } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, IntegrationSummary, Kind, State } from '../../api/types'
import { DiffTable } from '../../shared/changes/Diff'
import { SourceChanges } from '../../shared/changes/SourceChanges'
import { fieldsOfKind } from '../../shared/form/model'
import { pointerTitle, useFields } from '../../shared/form/titles'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { FilterBar } from '../../shared/list/FilterBar'
import { useIntegrationsOf } from '../../shared/promotion/integrations'
import { go, href, replace, type Route } from '../../shared/router/router'
import { definitionLabel, kindName } from '../../shared/ui/kinds'
import { problemText } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Loading, Shown } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { number, t } from '../../text'
import { compareStates, type Is, type Row, withIntegrations } from './compare'
import { proposedPair } from './direction'
import { outcomeOf, type Outcomes, selectionOf, useOutcomes } from './outcome'

interface Side {
  cluster: Cluster | undefined
  revision: number | undefined
}

export default function CompareClusters({ clusters, route }: { clusters: Cluster[]; route: Route }) {
  const query = route.query
  const side = (id: string | undefined, at: string | undefined): Side => ({ cluster: clusters.find((one) => one.id === id), revision: at && /^\d+$/.test(at) ? Number(at) : undefined })
  const fixed = useFixed()
  const [source, target] = proposedPair(clusters, query.a, query.b)
  const a = side(source, query.at)
  const b = side(target, query.bt)
  const show = (change: Record<string, string | undefined>) =>
    replace(href(['compare'], { a: a.cluster?.id, at: query.at, b: b.cluster?.id, bt: query.bt, only: query.only, ...change }))
  return (
    <div className="page full">
      <PageHeader
        title={t('drift.title')}
        help={t('drift.help')}
        command={a.cluster && b.cluster && { cluster: a.cluster, words: ['export'], pipeTo: { cluster: b.cluster, words: ['plan', '-f', '-', '--prune'] } }}
      />
      <FilterBar>
        <Pick label={t('drift.a')} side={a} clusters={clusters} onChange={(id) => show({ a: id, at: undefined })} onRevision={(at) => show({ at })} />
        <Button variant="default" onClick={() => show({ a: b.cluster?.id, at: query.bt, b: a.cluster?.id, bt: query.at })}>{t('compare.swap')}</Button>
        <Pick label={t('drift.b')} side={b} clusters={clusters} onChange={(id) => show({ b: id, bt: undefined })} onRevision={(bt) => show({ bt })} />
      </FilterBar>
      {clusters.length === 0 || !a.cluster || !b.cluster
        ? <Blank icon={GitCompareArrows} title={t('drift.choose')} help={t('drift.choose.help')}>{!fixed && <a href={href(['add'])}>{t('drift.addCluster')}</a>}</Blank>
        : <Both key={[a.cluster.id, a.revision, b.cluster.id, b.revision].join()} a={{ ...a, cluster: a.cluster }} b={{ ...b, cluster: b.cluster }} only={query.only} to={(key) => href(['compare'], { a: a.cluster?.id, at: query.at, b: b.cluster?.id, bt: query.bt, only: key })} />}
    </div>
  )
}

interface PickProps {
  label: string
  side: Side
  clusters: Cluster[]
  onChange: (id: string) => void
  onRevision: (revision: string | undefined) => void
}

function Pick({ label, side, clusters, onChange, onRevision }: PickProps) {
  return (
    <>
      <Select
        label={label} w={210} searchable allowDeselect={false} placeholder={t('drift.chooseOne')} value={side.cluster?.id ?? null}
        data={clusters.map((one) => ({ value: one.id, label: one.environment ? `${one.name} · ${one.environment}` : one.name }))} onChange={(id) => { if (id) onChange(id) }}
      />
      <NumberInput key={side.cluster?.id} label={t('drift.revision', { side: label })} w={112} min={1} allowDecimal={false} placeholder={t('compare.newest')} defaultValue={side.revision ?? ''} onBlur={(event) => onRevision(event.currentTarget.value.replace(/\D/g, '') || undefined)} />
    </>
  )
}

interface Chosen {
  cluster: Cluster
  revision: number | undefined
}

const useSide = ({ cluster, revision }: Chosen) =>
  useQuery({
    queryKey: ['c', cluster.id, 'state', revision ?? 'newest'], enabled: !!cluster.signed_in_as, gcTime: 60_000,
    queryFn: ({ signal }) => api.state(cluster.id, { revision }, { signal }),
  })

interface BothProps {
  a: Chosen
  b: Chosen
  /** The object that is shown whole. */
  only: string | undefined
  /** The address that shows an object, or none. */
  to: (key: string | undefined) => string
}

function Both({ a, b, only, to }: BothProps) {
  const left = useSide(a)
  const right = useSide(b)
  const away = [a, b].find((one) => !one.cluster.signed_in_as)
  if (away) return <Blank title={t('drift.signedOut', { name: away.cluster.name })}><a href={href(['c', away.cluster.id, 'sign-in'])}>{t('signIn.title')}</a></Blank>
  if (left.data === undefined && left.isPending) return <Loading />
  return <Shown of={left}>{(one) => <Shown of={right}>{(other) => <WithKinds a={a} b={b} left={one} right={other} only={only} to={to} />}</Shown>}</Shown>
}

type StatesProps = BothProps & { left: State; right: State }

/** The schemas tell which fields are secrets. */
function WithKinds(props: StatesProps) {
  const schemas = useKinds(props.a.cluster.id)
  const integrations = useIntegrationsOf(props.a.cluster.id)
  if (!integrations.isFetched) return <Loading />
  return <Shown of={schemas}>{(all) => <Compared {...props} schemas={all} integrations={integrations.data} />}</Shown>
}

const kinds: Is[] = ['differs', 'onlyA', 'onlyB', 'same']
const states: Record<Is, string> = { differs: 'unknown', onlyA: 'up', onlyB: 'down', same: '' }

function Compared({ a, b, left, right, schemas, integrations, only, to }: StatesProps & { schemas: Kind[]; integrations: IntegrationSummary[] | undefined }) {
  const oneCluster = a.cluster.id === b.cluster.id
  const definitions = useMemo(() => compareStates(left.definitions, right.definitions, new Map(schemas.map((kind) => [kind.name, fieldsOfKind(kind)])), oneCluster), [left, right, schemas, oneCluster])
  const rows = useMemo(() => withIntegrations(definitions, integrations ?? []), [definitions, integrations])
  const [is, setIs] = useState<Is | 'drift' | 'all'>('drift')
  const writes = may(b.cluster, 'developer') && b.revision === undefined
  const { data: outcomes, error } = useOutcomes(a.cluster.id, left.revision, b.cluster.id, right.revision, writes && !oneCluster)
  const source = (picked: Row[]) => ({ from: a.cluster.id, revision: String(left.revision), keys: selectionOf(picked, outcomes) })
  const copy = (picked: Row[]) => go(href(['rollouts', 'copy'], { ...source(picked), to: b.cluster.id, untracked: oneCluster ? 'true' : undefined }))
  const rollOut = (picked: Row[]) => href(['rollouts', 'new'], { ...source(picked), clusters: b.cluster.id })
  const names = { a: a.cluster.name, b: b.cluster.name }
  const shown = useMemo(() => rows.filter((row) => is === 'all' || (is === 'drift' ? row.is !== 'same' || row.key === only : row.is === is)), [rows, is, only])
  const columns = useMemo(() => columnsOf(rows, names.a, names.b, outcomes), [rows, names.a, names.b, outcomes])
  const count = (what: Is) => rows.filter((row) => row.is === what).length
  const detail = [...rows, ...definitions].find((row) => row.key === only)
  return (
    <>
      <div className="row wrap" style={{ marginBottom: 'var(--sb-2)' }}>
        <span className="quiet">{t('drift.revisions', { a: names.a, ra: left.revision, b: names.b, rb: right.revision })}</span>
        <span className="chips" role="group" aria-label={t('home.summary')}>
          {kinds.filter((one) => count(one) > 0).map((one) => (
            <button key={one} type="button" className="chip" data-state={states[one]} aria-pressed={is === one} onClick={() => setIs(is === one ? 'drift' : one)}>{t(`drift.n.${one}`, { n: count(one), ...names })}</button>
          ))}
          <button type="button" className="chip" aria-pressed={is === 'all'} onClick={() => setIs(is === 'all' ? 'drift' : 'all')}>{t('drift.n.all', { n: rows.length })}</button>
        </span>
        {writes && !oneCluster && <span className="row push"><Button variant="default" onClick={() => copy([])}>{t('review.copyAll')}</Button><Button variant="default" component="a" href={rollOut([])}>{t('review.rollOutAll')}</Button></span>}
      </div>
      {detail && <Detail row={detail} a={a.cluster} b={b.cluster} onClose={() => replace(to(undefined))} onCopy={writes ? () => copy([detail]) : undefined} />}
      <DataTable
        name="drift" label={t('drift.title')} rows={shown} columns={columns} id={(row) => row.key} text={(row) => [row, ...row.parts ?? []].map((one) => one.key).join(' ')} open={(row) => to(row.key)}
        empty={<Blank title={is === 'drift' ? t('drift.level', names) : t('list.nothing')}>{is === 'drift' && <p className="quiet">{t('drift.level.help', { n: number(rows.length) })}</p>}</Blank>}
        {...(writes && { selected: (picked: Row[]) => picked.length > 0 && <><Button onClick={() => copy(picked)}>{t('drift.copy', { n: picked.length, name: names.b })}</Button><Button variant="default" component="a" href={rollOut(picked)}>{t('rollout.start')}</Button></> })}
      />
      {!writes && <p className="quiet small">{b.revision !== undefined ? t('drift.old') : t('drift.mayNot', { name: names.b })}</p>}
      {error && <p className="quiet small">{t('review.noPreview', { why: problemText(error) })}</p>}
    </>
  )
}

function columnsOf(rows: Row[], a: string, b: string, outcomes: Outcomes | undefined): ShownColumn<Row>[] {
  const word = (row: Row) => t(`drift.${row.is}`, { a, b })
  return [
    { id: 'name', title: t('column.name'), standard: true, value: (row) => row.name, least: 180 },
    { id: 'kind', title: t('column.kind'), standard: true, value: (row) => kindName(row.kind), options: [...new Set(rows.map((row) => kindName(row.kind)))].sort(), width: 120 },
    { id: 'is', title: t('column.state'), standard: true, value: word, width: 170 },
    { id: 'outcome', title: t('rollout.promotion'), standard: true, value: (row) => outcomes && outcomeOf(row, outcomes), width: 110 },
    { id: 'places', title: t('drift.places'), align: 'right', value: (row) => (row.is === 'differs' ? row.diff.length : undefined), width: 90 },
    { id: 'sealed', title: t('drift.sealed'), align: 'right', value: (row) => row.secrets || undefined, width: 110 },
    { id: 'a', title: t('drift.changed', { name: a }), value: (row) => row.a?.updated, width: 130, show: (row) => (row.a ? <Ago at={row.a.updated} /> : '') },
    { id: 'b', title: t('drift.changed', { name: b }), value: (row) => row.b?.updated, width: 130, show: (row) => (row.b ? <Ago at={row.b.updated} /> : '') },
  ]
}

interface DetailProps {
  row: Row
  a: Cluster
  b: Cluster
  onClose: () => void
  onCopy: (() => void) | undefined
}

function Detail({ row, a, b, onClose, onCopy }: DetailProps) {
  const path = row.parts ? ['integrations', row.name] : ['d', row.kind, row.name]
  const link = (cluster: Cluster): ReactNode => <a href={href(['c', cluster.id, ...path])}>{t('drift.open', { name: cluster.name })}</a>
  return (
    <section className="box drift-detail" aria-label={definitionLabel(row)}>
      <div className="row wrap">
        <span className="grow cut"><span className="quiet">{kindName(row.kind)}</span> <strong>{row.name}</strong></span>
        {row.a && link(a)} {row.b && link(b)}
        {onCopy && <Button onClick={onCopy}>{t('drift.copy', { n: 1, name: b.name })}</Button>}
        <button type="button" className="link" aria-label={t('action.close')} onClick={onClose}>✕</button>
      </div>
      {row.secrets > 0 && <p className="quiet small">{t('drift.sealed.help', { n: row.secrets })}</p>}
      {row.parts
        ? row.parts.filter((part) => part.is !== 'same').map((part) => <div key={part.key}><p><strong>{definitionLabel(part)}</strong></p><Differences row={part} a={a} b={b} /></div>)
        : <Differences row={row} a={a} b={b} />}
    </section>
  )
}

function Differences({ row, a, b }: Pick<DetailProps, 'row' | 'a' | 'b'>): ReactNode {
  const fields = row.diff.filter((one) => row.kind !== 'service' || one.pointer !== '/hash')
  const schema = useFields(a.id, row.kind)
  return (
    <>
      {row.kind === 'variable' && row.is === 'same' && a.id !== b.id ? <p className="quiet">{t('drift.variable')}</p> : (fields.length > 0 || row.is === 'same') && <DiffTable changes={fields} fields={row.is === 'differs' ? schema : []} title={(pointer) => pointerTitle(schema, pointer)} heads={[b.name, a.name]} />}
      <SourceChanges cluster={b.id} codeFrom={a.id} changes={[row]} />
    </>
  )
}
