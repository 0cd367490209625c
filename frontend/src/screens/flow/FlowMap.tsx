// The flow map: how messages move between channels, jobs, services, topics and connections.
import { Button, Checkbox, TextInput } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { ReactFlowProvider } from '@xyflow/react'
import { RefreshCw, Search, SearchX, Workflow, X } from 'lucide-react'
import { useMemo, useState } from 'react'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster, Flow } from '../../api/types'
import { usePausedItems } from '../../shared/activity/paused'
import { useHealth } from '../../shared/health/useHealth'
import { href, replace, type Route } from '../../shared/router/router'
import { Missing } from '../../shared/ui/Missing'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { useSettled } from '../../shared/ui/useSettled'
import { t } from '../../text'
import { Canvas } from './Canvas'
import { type Filter, isFocus, isMatch, partOf } from './filter'
import './flow.css'
import { graphOf } from './graph'
import { useLayout } from './useLayout'

const refreshMs = 3_000
/** How many elements are shown at first, and after "Show more". */
const limits = { usual: 150, most: 600 }

export default function FlowMap({ cluster, route: { query } }: { cluster: Cluster; route: Route }) {
  const flow = useQuery({ queryKey: ['c', cluster.id, 'flow'], queryFn: ({ signal }) => api.flow(cluster.id, {}, { signal }), refetchInterval: refreshMs, gcTime: 0 })
  return (
    <div className="page full">
      <PageHeader title={t('place.flow')} command={{ cluster, words: ['flow'] }} />
      <Shown of={flow}>{(data) => <Content key={cluster.id} cluster={cluster} flow={data} query={query} />}</Shown>
    </div>
  )
}

function Content({ cluster, flow, query }: { cluster: Cluster; flow: Flow; query: Route['query'] }) {
  const findings = useHealth(cluster)?.findings
  const paused = usePausedItems(cluster)
  const graph = useMemo(() => graphOf(flow, findings, paused), [flow, findings, paused])
  const [limit, setLimit] = useState(limits.usual)
  const search = useSettled(query.q?.trim(), 200)
  const filter = useMemo((): Filter => ({ focus: query.focus, search, problems: !!query.problems, builtIn: !!query.builtin, limit }), [query.focus, search, query.problems, query.builtin, limit])
  const part = useMemo(() => partOf(graph, filter), [graph, filter])
  const { layout, outdated, update } = useLayout(part, filter)
  const change = (next: Record<string, string | undefined>) => replace(href(['c', cluster.id, 'flow'], { ...query, ...next }))
  const filtered = !!(filter.focus || filter.search || filter.problems)
  return (
    <div className="filling flow-screen">
      <div className="toolbar flow-toolbar" role="search">
        <TextInput type="search" w={200} data-search leftSection={<Search size={14} aria-hidden />} aria-label={t('flow.search')} placeholder={t('flow.search')} value={query.q ?? ''} onChange={(event) => change({ q: event.currentTarget.value })} />
        <Checkbox label={t('flow.problems')} checked={!!query.problems} onChange={(event) => change({ problems: event.currentTarget.checked ? '1' : undefined })} />
        <Checkbox label={t('flow.builtIn')} checked={!!query.builtin} onChange={(event) => change({ builtin: event.currentTarget.checked ? '1' : undefined })} />
        {filter.focus && <Button variant="light" maw={240} rightSection={<X size={14} aria-hidden />} title={t('flow.unfocus')} onClick={() => change({ focus: undefined })}>{t('flow.focused', { name: filter.focus.replace(/^.*?\//, '') })}</Button>}
      </div>
      <span className="flow-update" role="status">{outdated && <Button leftSection={<RefreshCw size={14} aria-hidden />} title={t('flow.update.help')} onClick={update}>{t('flow.update')}</Button>}</span>
      {part.truncated && (
        <p className="flow-note small quiet" role="status">
          {t('flow.truncated', { shown: new Set(layout.cards.map((card) => card.element)).size, total: part.total })}{' '}
          {limit < limits.most && <button type="button" className="link" onClick={() => setLimit(2 * limit)}>{t('flow.more')}</button>}
        </p>
      )}
      {layout.cards.length === 0
        ? <Empty cluster={cluster} filter={filter} filtered={filtered} />
        : <ReactFlowProvider><Canvas cluster={cluster} graph={graph} layout={layout} minutes={flow.window_seconds / 60} isMarked={(one) => isFocus(one, filter.focus) || isMatch(one, filter.search)} /></ReactFlowProvider>}
      <Missing coverage={flow.coverage} />
      {!!flow.uncounted && <div className="box warn small" role="status">{t('flow.uncounted', { n: flow.uncounted })}</div>}
    </div>
  )
}

function Empty({ cluster, filter, filtered }: { cluster: Cluster; filter: Filter; filtered: boolean }) {
  if (filtered) {
    return (
      <Blank icon={SearchX} title={t(filter.focus || filter.search ? 'flow.noMatch' : 'flow.noProblems')}>
        <Button component="a" variant="default" href={href(['c', cluster.id, 'flow'])}>{t('flow.showAll')}</Button>
      </Blank>
    )
  }
  return (
    <Blank icon={Workflow} title={t('flow.empty')}>
      <p className="quiet">{t('flow.empty.help')}</p>
      {may(cluster, 'developer') && <Button component="a" href={href(['c', cluster.id, 'guide'])}>{t('flow.empty.start')}</Button>}
    </Blank>
  )
}
