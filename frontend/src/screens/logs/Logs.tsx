// The logs of all nodes as one, by time: followed or paused, filtered, copied and saved.
import { Button, Select, TextInput } from '@mantine/core'
import { useState } from 'react'
import { useNodes, useServices } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import type { Period } from '../../shared/chart/model'
import { FilterBar } from '../../shared/list/FilterBar'
import { NameField } from '../../shared/list/NameField'
import { RangeField } from '../../shared/list/RangeField'
import { useActions } from '../../shared/router/actions'
import { logsAt } from '../../shared/router/behind'
import { go, replace, type Route } from '../../shared/router/router'
import { copyText } from '../../shared/ui/copy'
import { saveText } from '../../shared/ui/file'
import { Missing } from '../../shared/ui/Missing'
import { notifyFailure } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { Levels } from './Levels'
import { Lines } from './Lines'
import { mostLines, textOf } from './log'
import './logs.css'
import { type LogFilter, useLog } from './queries'
import { Volume } from './Volume'

const fields = ['node', 'cid', 'level', 'component', 'service', 'q', 'last', 'from', 'to'] as const
const levels = ['debug', 'info', 'warn', 'error'] as const

export default function LogsScreen({ cluster, route: { query } }: { cluster: Cluster; route: Route }) {
  const filter: LogFilter = Object.fromEntries(fields.flatMap((name) => (query[name] ? [[name, query[name]]] : [])))
  const [follow, setFollow] = useState(true)
  const [leveling, setLeveling] = useState(false)
  const { first, log, lost, older } = useLog(cluster, filter, follow && !filter.to)
  const lines = log?.lines ?? []
  const components = [...new Set(lines.flatMap((line) => line.component ?? []))].sort()
  const text = () => lines.map(textOf).join('\n') + '\n'
  const turn = () => setFollow(!follow)
  const put = (next: LogFilter) => replace(logsAt(cluster.id, { ...next }))
  const zoom = ([from, to]: Period) => go(logsAt(cluster.id, { ...filter, last: undefined, from: new Date(from).toISOString(), to: new Date(to).toISOString() }))
  useActions([{ title: t(follow ? 'logs.pause' : 'logs.follow'), run: turn }, ...(may(cluster, 'developer') ? [{ title: t('logs.levels'), run: () => setLeveling(true) }] : [])])
  return (
    <div className="page full">
      <PageHeader
        title={t('place.logs')}
        help={t('logs.help')}
        menu={[
          may(cluster, 'developer') && { title: t('logs.levels'), run: () => setLeveling(true) },
          lines.length > 0 && { title: t('action.copy'), run: () => void copyText(text()) },
          lines.length > 0 && { title: t('action.save'), run: () => saveText(`${cluster.name}.log`, text()) },
        ]}
        command={{ cluster, words: ['logs', follow && !filter.to && '--follow', ...(['node', 'cid', 'level', 'component', 'service'] as const).flatMap((name) => (filter[name] ? ['--' + name, filter[name]] : []))] }}
      >
        {!filter.to && <Button variant="default" aria-pressed={!follow} onClick={turn}>{t(follow ? 'logs.pause' : 'logs.follow')}</Button>}
      </PageHeader>
      <Filters cluster={cluster} filter={filter} components={components} put={put} />
      <Shown of={first}>
        {() => (
          <div className="filling">
            <Missing coverage={log?.coverage} />
            {lost && <div className="box warn small" role="status">{t('logs.lost')}</div>}
            {lines.length > 0 && <Volume lines={lines} partial={log?.older !== undefined || lines.length >= mostLines} onZoom={zoom} />}
            {lines.length === 0
              ? <Blank title={t('logs.none')}><p className="quiet">{t('logs.none.help')}</p>{Object.values(filter).some(Boolean) && <a href={logsAt(cluster.id, {})}>{t('logs.none.all')}</a>}</Blank>
              : <Lines key={JSON.stringify(filter)} cluster={cluster.id} lines={lines} follow={follow} older={log?.older === undefined ? undefined : () => older().catch(notifyFailure)} only={(change) => put({ ...filter, ...change })} />}
          </div>
        )}
      </Shown>
      {leveling && <Levels cluster={cluster} components={components} onClose={() => setLeveling(false)} />}
    </div>
  )
}

function Filters({ cluster, filter, components, put }: { cluster: Cluster; filter: LogFilter; components: readonly string[]; put: (next: LogFilter) => void }) {
  const nodes = useNodes(cluster.id).data?.map((one) => one.name)
  const services = useServices(cluster.id).data?.map((one) => one.name)
  const one = (name: 'node' | 'cid' | 'component' | 'service' | 'q') => ({ value: filter[name], onChange: (value: string | undefined) => put({ ...filter, [name]: value }) })
  return (
    <FilterBar role="search">
      <RangeField open range={filter} onChange={(range) => put({ ...filter, last: undefined, from: undefined, to: undefined, ...range })} />
      <Select label={t('logs.level')} w={112} allowDeselect={false} value={filter.level ?? ''} data={[{ value: '', label: t('list.any') }, ...levels.map((level) => ({ value: level, label: t('logs.from', { level }) }))]} onChange={(level) => put({ ...filter, level: level ?? '' })} />
      <NameField label={t('logs.service')} w={130} names={services} {...one('service')} />
      <NameField label={t('logs.component')} w={100} names={components} {...one('component')} />
      <NameField label={t('column.node')} w={88} names={nodes} {...one('node')} />
      <Text key={'cid' + filter.cid} label={t('error.cid')} {...one('cid')} />
      <Text key={'q' + filter.q} label={t('logs.text')} search {...one('q')} />
      {Object.values(filter).some(Boolean) && <Button variant="subtle" onClick={() => put({})}>{t('list.reset')}</Button>}
    </FilterBar>
  )
}

function Text({ label, value = '', search = false, onChange }: { label: string; value: string | undefined; search?: boolean; onChange: (value: string | undefined) => void }) {
  const [typed, setTyped] = useState(value)
  const take = () => { if (typed.trim() !== value) onChange(typed.trim() || undefined) }
  return <TextInput type="search" className="grow" miw={88} w={88} label={label} {...(search && { 'data-search': true })} value={typed} onChange={(event) => setTyped(event.currentTarget.value)} onBlur={take} onKeyDown={(event) => { if (event.key === 'Enter') take() }} />
}
