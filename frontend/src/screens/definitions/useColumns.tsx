// The columns of a list. Channels and connections show their operational state by default.
import { useQuery } from '@tanstack/react-query'
import { use, useMemo } from 'react'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import { useLastMinute } from '../../api/queries'
import type { Cluster, Definition, Kind } from '../../api/types'
import { type FindingsOf, useObjectFindings } from '../../shared/activity/findings'
import { PausedMark, usePaused } from '../../shared/activity/paused'
import { isMcp, securityOf, servicesOf, sourceOf, targetOf } from '../../shared/activity/summary'
import { isSoap } from '../../shared/connections/wsdl'
import type { Field } from '../../shared/form/model'
import { healthText, ObjectHealth } from '../../shared/health/HealthMark'
import { FindingsComplete } from '../../shared/health/HealthScope'
import type { ShownColumn } from '../../shared/list/DataTable'
import { Ago } from '../../shared/ui/time'
import { plainSpec, variablesOf } from '../../shared/values/binding'
import { t } from '../../text'
import { countedKind } from './aids'
import { columnsOf, figureColumns, WithVariables } from './columns'

type Column = ShownColumn<Definition>

/** In a narrower window, the source of a channel would truncate its name. */
const wideWindow = 1280

export function useColumns(cluster: Cluster, kind: Kind, fields: Field[]): Column[] {
  const scope = countedKind(kind.name)
  const figures = useLastMinute(cluster.id, scope).data
  const findings = useObjectFindings(cluster, kind.name)
  const complete = use(FindingsComplete)
  const paused = usePaused(cluster, kind.name)
  const last = useQuery({
    queryKey: ['c', cluster.id, 'last-messages'], enabled: scope === 'channel', refetchInterval: 10_000, retry: false,
    queryFn: ({ signal }) => api.lastMessages(cluster.id, {}, { signal }),
  }).data?.channels
  return useMemo(() => {
    const [name, ...rest] = columnsOf(fields)
    if (!name || !scope) return columnsOf(fields)
    const traffic = figureColumns(cluster, scope, figures)
    if (scope === 'service') return [name, ...traffic, ...rest]
    const promoted = (id: string, size: Partial<Column>) => rest.filter((one) => one.id === id).map((one) => ({ ...one, ...size, standard: true }))
    const own = scope === 'channel'
      ? [{ ...text('.source', t('objects.column.source'), sourceOf, 180), standard: innerWidth >= wideWindow }, ...promoted('service', { title: t('objects.column.service'), least: 110 }).map(withTools), securityColumn(), ...traffic, lastColumn(last)]
      : [...promoted('type', { width: 130 }).map(withSoap), text('.target', t('objects.column.target'), targetOf, 180), ...traffic]
    const optional = rest.filter((one) => !own.some(({ id }) => id === one.id)).map((one) => ({ ...one, standard: false }))
    return [{ ...name, least: 180 }, healthColumn(findings, complete, paused), ...own, ...optional]
  }, [cluster, scope, fields, figures, findings, complete, paused, last])
}

const withSoap = (type: Column): Column => ({ ...type, options: [...type.options ?? [], 'SOAP'], value: (row) => (isSoap(row.spec) ? 'SOAP' : type.value(row)) })

function withTools(service: Column): Column {
  const value = (row: Definition) => servicesOf(plainSpec(row)).join(', ')
  return { ...service, value, show: (row) => (isMcp(row.spec) ? value(row) : service.show?.(row) ?? value(row)) }
}

function text(id: string, title: string, of: (spec: unknown) => string, least: number): Column {
  const value = (row: Definition) => of(plainSpec(row))
  // A binding in the summarized fields changes the summary of the unresolved spec.
  return { id, title, least, standard: true, value, show: (row) => <WithVariables names={row.resolved && of(row.spec) !== value(row) ? variablesOf(row) : []}>{value(row)}</WithVariables> }
}

function healthColumn(findings: FindingsOf, complete: boolean, paused: ReadonlyMap<string, string>): Column {
  const disabled = (row: Definition) => getAt(plainSpec(row), ['enabled']) === false
  const value = (row: Definition) => {
    if (disabled(row)) return t('objects.disabled')
    return paused.has(row.name) ? t('status.paused') : healthText(findings(row.name, row.spec), complete)
  }
  const show = (row: Definition) => {
    if (disabled(row)) return <span className="quiet">{t('objects.disabled')}</span>
    const reason = paused.get(row.name)
    return reason === undefined ? <ObjectHealth findings={findings(row.name, row.spec)} /> : <PausedMark reason={reason} findings={findings(row.name, row.spec)} />
  }
  const options = [t('status.critical'), t('status.warning'), ...(paused.size > 0 ? [t('status.paused')] : []), healthText([], complete), t('objects.disabled')]
  return { id: '.state', title: t('objects.column.health'), standard: true, width: 96, options, value, show }
}

function securityColumn(): Column {
  const value = (row: Definition) => {
    const names = securityOf(row.spec)
    return names && (names.join(', ') || t('objects.public'))
  }
  return { id: '.security', title: t('objects.column.security'), standard: true, least: 84, value, show: (row) => (securityOf(row.spec)?.length === 0 ? <PublicBadge /> : value(row)) }
}

export function PublicBadge() {
  return <span className="badge" data-tone="warning" title={t('objects.public.help')}>{t('objects.public')}</span>
}

/** `last` is undefined until it has loaded. */
function lastColumn(last: Record<string, string> | undefined): Column {
  const times = new Map(Object.entries(last ?? {}))
  return {
    id: '.last', title: t('objects.column.last'), standard: true, width: 96, value: (row) => times.get(row.name),
    show: (row) => (times.has(row.name) ? <Ago at={times.get(row.name)} /> : <span className="quiet" title={last && t('objects.noMessage')}>–</span>),
  }
}
