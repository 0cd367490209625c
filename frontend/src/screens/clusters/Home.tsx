// All clusters in one dense screen, worst first, also when none can be reached.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { exportPath } from '../../api/clusters'
import { saveFile } from '../../api/files'
import { todoQuery } from '../../api/todo'
import type { Cluster, FiguresRange, TodoList } from '../../api/types'
import { DataTable } from '../../shared/list/DataTable'
import { RestoredNodes } from '../../shared/nodes/RestoredNodes'
import { href, replace } from '../../shared/router/router'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank } from '../../shared/ui/states'
import { Tabs } from '../../shared/ui/Tabs'
import { t } from '../../text'
import { allFindings } from './allFindings'
import { fitColumns, useWindowWidth } from './fitColumns'
import './home.css'
import { HomeAlerts } from './HomeAlerts'
import { type ChipName, chips } from './homeChips'
import { columnsOfHome } from './homeColumns'
import { promotionColumns } from './HomePromotion'
import { lastHourKey } from './HomeTraffic'
import { useLocalCluster } from './LocalCluster'
import { useDrifts } from './useDrifts'
import { worstFirst } from './worst'

const id = (row: Cluster) => row.id
const text = (row: Cluster) => [row.name, row.environment, row.tag, row.signed_in_as, ...row.urls].join(' ')

export function Home({ clusters, tab }: { clusters: Cluster[]; tab: string | undefined }) {
  const [only, setOnly] = useState<ChipName>()
  const drifts = useDrifts(clusters)
  const counted = useMemo(() => chips(clusters, drifts), [clusters, drifts])
  const active = counted.find((one) => one.name === only && one.rows.length > 0)
  const sorted = useMemo(() => worstFirst(active?.rows ?? clusters), [active, clusters])
  const alerts = useMemo(() => allFindings(sorted), [sorted])
  const showsAlerts = tab === 'alerts' && clusters.length > 0
  const queries = useQueryClient()
  const columns = useMemo(() => {
    const lastHour = (row: Cluster) => queries.getQueryData<FiguresRange>(lastHourKey(row))
    const openItems = (row: Cluster) => queries.getQueryData<TodoList>(todoQuery(row).queryKey)?.items.length
    return columnsOfHome(lastHour, promotionColumns(drifts), openItems)
  }, [queries, drifts])
  const local = useLocalCluster(clusters)
  const windowWidth = useWindowWidth()
  const all = local.columns.length > 0 ? columns.toSpliced(2, 0, ...local.columns) : columns
  const fitted = useMemo(() => fitColumns(all, windowWidth), [all, windowWidth])
  const add = <Button component="a" href={href(['add'])} data-new>{t('add.title')}</Button>
  const setUp = <Button variant="default" component="a" href={href(['setup'])}>{t('setup.title')}</Button>
  return (
    <div className="page full">
      <PageHeader
        title={t('home.title')}
        help={clusters.length > 0 && (
            <div className="row wrap">
              <span className="quiet">{t('home.all', { n: clusters.length })} · {t('home.worst')} · {t('home.period')}</span>
              <span className="chips" role="group" aria-label={t('home.summary')}>
                {counted.filter((one) => one.rows.length > 0).map((one) => (
                  <button key={one.name} type="button" className="chip" data-state={one.state} aria-pressed={active?.name === one.name} onClick={() => setOnly(active?.name === one.name ? undefined : one.name)}>{t(one.text, { n: one.n })}</button>
                ))}
              </span>
            </div>
          )}
      >
        {clusters.length > 1 && <Button variant="default" component="a" href={href(['compare'])}>{t('drift.title')}</Button>}
        {clusters.length > 0 && <>{setUp}{add}</>}
      </PageHeader>
      <RestoredNodes clusters={clusters} />
      {local.panel}
      {clusters.length > 0 && <Tabs label={t('home.title')} now={showsAlerts ? 'alerts' : 'clusters'} tabs={[['clusters', t('home.title')], ['alerts', t('home.alertsN', { n: alerts.length })]]} onTab={(next) => replace(href([], { tab: next === 'alerts' ? next : undefined }))} />}
      {showsAlerts ? <HomeAlerts rows={alerts} /> : (
        <DataTable
          name="clusters" rowHeight={92} label={t('home.title')} rows={sorted} columns={fitted} id={id} text={text} open={(row) => href(['c', row.id])}
          selected={(rows) => <><Export rows={rows} /><Button variant="default" component="a" href={href(['rollouts', 'new'], { clusters: rows.map(id).join('\n') })}>{t('rollout.newUpgrade')}</Button></>}
          empty={<Blank title={t('home.empty')}><p className="quiet">{t('home.empty.help')}</p><div className="row wrap" style={{ justifyContent: 'center' }}>{add}{setUp}<Button variant="default" component="a" href={href(['add'], { by: 'network' })}>{t('add.by.network')}</Button><Button variant="default" component="a" href={href(['add'], { by: 'file' })}>{t('prefs.import')}</Button></div></Blank>}
        />
      )}
    </div>
  )
}

function Export({ rows }: { rows: Cluster[] }) {
  const save = useMutation({
    mutationFn: () => saveFile('signalbox-clusters.json', { path: exportPath(rows.map(id)) }, t('export.go')),
    onSuccess: (path) => { if (path) notify(t('export.done', { n: rows.length, path })) },
    onError: notifyFailure,
  })
  return <Button variant="default" title={t('export.list.help')} loading={save.isPending} onClick={() => save.mutate()}>{t('export.go')}</Button>
}
