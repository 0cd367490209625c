// The services with what runs and how it does, live, over all nodes.
import { Button } from '@mantine/core'
import { use, useMemo, useState } from 'react'
import { handOver, useDropped } from '../../api/files'
import { useServices, useStats } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, Figures, Finding, Service } from '../../api/types'
import { conditionLabel } from '../../shared/health/describe'
import { healthText, ObjectHealth } from '../../shared/health/HealthMark'
import { FindingsComplete } from '../../shared/health/HealthScope'
import { useFindingsOf, useHealth } from '../../shared/health/useHealth'
import { breakable } from '../../shared/list/breakable'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { listDrafts } from '../../shared/packages/drafts'
import { go, href } from '../../shared/router/router'
import { FailedCount } from '../../shared/ui/FailedCount'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { Ago } from '../../shared/ui/time'
import { number, t } from '../../text'
import { useChannelsByService } from './queries'

/** `findings` is undefined until the cluster's health is known. */
type Row = Service & { live?: Figures | undefined; channels: string[]; findings: readonly Finding[] | undefined }

const id = (row: Row) => row.name
const text = (row: Row) => [row.name, row.doc, row.package, row.engine, row.hash, ...row.channels].join(' ')

export default function Services({ cluster }: { cluster: Cluster }) {
  const services = useServices(cluster.id)
  const stats = useStats(cluster.id)
  const channels = useChannelsByService(cluster.id)
  const findings = useFindingsOf(cluster, 'service')
  const known = useHealth(cluster) !== undefined
  const complete = use(FindingsComplete)
  const writes = may(cluster, 'developer')
  const rows = useMemo<Row[]>(() => {
    const live = new Map(stats.data?.services?.map((one) => [one.service, one]))
    return (services.data ?? []).map((one) => ({ ...one, live: live.get(one.name) ?? one.figures, channels: channels.get(one.name) ?? [], findings: known ? findings.get(one.name) ?? [] : undefined }))
  }, [services.data, stats.data, channels, findings, known])
  const packages = [...new Set(rows.map((row) => row.package))].filter(Boolean).sort().join('\n')
  const columns = useMemo(() => columnsOfServices(cluster, packages === '' ? [] : packages.split('\n'), complete), [cluster, packages, complete])
  useDropped('package', (opened) => {
    if (!writes) return
    go(href(['c', cluster.id, 'package']))
    handOver('package', opened)
  })
  const missing = stats.data?.coverage?.missing ?? []
  return (
    <div className="page full">
      <PageHeader title={t('place.services')} help={t('services.help')} command={writes && { words: ['new', 'orders'] }}>
        <Button variant="default" component="a" href={href(['c', cluster.id, 'd', 'service'])}>{t('services.definitions')}</Button>
        {writes && <Button component="a" data-new href={href(['c', cluster.id, 'package'])}>{t('package.new')}</Button>}
      </PageHeader>
      {missing.length > 0 && <div className="box warn small" role="status">{t('services.missing', { nodes: missing.join(', ') })}</div>}
      {writes && <Drafts cluster={cluster} />}
      <Shown of={services}>
        {() => (
          <DataTable
            name="services" label={t('place.services')} rows={rows} columns={columns} id={id} text={text} open={(row) => href(['c', cluster.id, 'services', row.name])}
            empty={<Blank title={t('services.empty')} help={t('services.empty.help')}>{writes && <a href={href(['c', cluster.id, 'guide'])}>{t('place.guide')}</a>}</Blank>}
          />
        )}
      </Shown>
    </div>
  )
}

/** Packages with edits that are not deployed. */
function Drafts({ cluster }: { cluster: Cluster }) {
  const [drafts] = useState(() => listDrafts(cluster.id))
  if (drafts.length === 0) return null
  return (
    <div className="box small">
      {t('services.drafts')} {drafts.map((one, i) => <span key={one.name}>{i > 0 && ', '}<a href={href(['c', cluster.id, 'package', one.name])}>{one.name}</a> <span className="quiet">(<Ago at={one.at} />)</span></span>)}
    </div>
  )
}

function columnsOfServices(cluster: Cluster, packages: string[], complete: boolean): ShownColumn<Row>[] {
  const figure = (key: string, title: string, value: (row: Row) => number | undefined, digits = 0, standard = true): ShownColumn<Row> => ({
    id: key, title, standard, align: 'right', width: 76, value, show: (row) => { const n = value(row); return n === undefined ? '' : number(n, digits) },
  })
  return [
    { id: 'name', title: t('column.name'), standard: true, value: (row) => row.name, least: 170, show: (row) => <>{breakable(row.name)}{row.workflow && <> <span className="badge">{t('workflows.workflow')}</span></>}</> },
    { id: 'state', title: t('service.health'), standard: true, width: 136, value: (row) => stateOf(row, complete), show: (row) => <Health row={row} /> },
    figure('rate', t('figure.rate'), (row) => row.live?.recent.per_second, 1),
    figure('refused', t('figure.refused'), (row) => row.live?.recent.refused, 0, false),
    { ...figure('errors', t('figure.failed'), failed), show: (row) => { const n = failed(row); return n === undefined ? '' : <FailedCount cluster={cluster} n={n} of={{ service: row.name }} /> } },
    figure('p50', 'p50 ms', (row) => (row.live?.recent.count ? row.live.recent.p50_ms : undefined), 1, false),
    figure('p99', 'p99 ms', (row) => (row.live?.recent.count ? row.live.recent.p99_ms : undefined), 1),
    figure('count', t('figure.count'), (row) => row.live?.count, 0, false),
    figure('inflight', t('figure.inFlight'), (row) => row.live?.in_flight ?? row.in_flight, 0, false),
    { id: 'package', title: t('column.package'), standard: true, value: (row) => row.package, width: 110, ...(packages.length > 1 && packages.length <= 100 ? { options: packages } : {}) },
    { id: 'version', title: t('service.hash'), value: (row) => row.hash ?? '', width: 92, show: (row) => row.hash && <code title={row.hash}>{row.hash.slice(0, 8)}</code> },
    { id: 'channels', title: t('column.channels'), standard: true, value: (row) => row.channels.join(', '), least: 110, show: (row) => <span title={row.channels.join('\n')}>{breakable(row.channels.join(', '))}</span> },
    { id: 'engine', title: t('column.engine'), value: (row) => row.engine, width: 110 },
    { id: 'doc', title: t('column.doc'), value: (row) => row.doc },
  ]
}

const failed = (row: Row) => row.live?.recent.failed

function Health({ row }: { row: Row }) {
  if (!row.enabled) return <span className="quiet">{t('service.disabled')}</span>
  if (!row.running) return <StatusBadge tone="critical" label={t('service.broken')} {...(row.problem && { title: row.problem })} />
  return row.findings && <ObjectHealth findings={row.findings} />
}

function stateOf(row: Row, complete: boolean): string {
  if (!row.enabled || !row.running) return t(row.enabled ? 'service.broken' : 'service.disabled')
  return row.findings?.[0] ? conditionLabel(row.findings[0].condition) : healthText([], complete)
}
