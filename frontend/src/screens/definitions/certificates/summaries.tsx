// Hosts and expiry in place of a certificate's text, in lists and reviews.
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import { type ReactNode, useMemo } from 'react'
import * as api from '../../../api/operations'
import { getAt } from '../../../api/pointer'
import type { CertificateSummary, Definition } from '../../../api/types'
import type { ShownColumn } from '../../../shared/list/DataTable'
import { StatusBadge } from '../../../shared/ui/Status'
import { useNow } from '../../../shared/ui/time'
import { plainSpec } from '../../../shared/values/binding'
import { t, timeAs } from '../../../text'
import { RenewalBadge } from './RenewalBadge'
import { isAutomatic, useRenewals } from './renewals'

/** The summaries by text. */
export function useSummaries(cluster: string, values: readonly unknown[]): UseQueryResult<Map<unknown, CertificateSummary | undefined>> {
  const texts = values.filter((one): one is string => typeof one === 'string' && one !== '')
  return useQuery({
    queryKey: ['certificate-summaries', cluster, texts], enabled: texts.length > 0, staleTime: Infinity, gcTime: 0, retry: false,
    queryFn: async ({ signal }) => {
      const { items } = await api.describeCertificates(cluster, { body: { texts } }, { signal })
      return new Map<unknown, CertificateSummary | undefined>(texts.map((text, i) => [text, items[i]?.summary]))
    },
  })
}

const day = (at: string): string => timeAs(at, { dateStyle: 'medium' })
const warningPeriod = 30 * 86_400_000

export function Expiry({ of: { from, until } }: { of: CertificateSummary }): ReactNode {
  const now = useNow()
  const left = Date.parse(until) - now
  if (left < 0) return <StatusBadge tone="critical" label={t('certificate.expired', { day: day(until) })} />
  if (Date.parse(from) > now) return <StatusBadge tone="warning" label={t('certificate.future', { day: day(from) })} />
  return <StatusBadge tone={left < warningPeriod ? 'warning' : 'ok'} label={day(until)} />
}

const textOf = (row: Definition): unknown => getAt(plainSpec(row), ['certificate'])

/** `rows` is undefined for other kinds, which get no columns. */
export function useCertificateColumns(cluster: string, rows: readonly Definition[] | undefined): ShownColumn<Definition>[] {
  const { data } = useSummaries(cluster, rows?.map(textOf) ?? [])
  const renewals = useRenewals(cluster, rows?.some((row) => isAutomatic(row.spec)) ?? false).data
  return useMemo(() => {
    if (!rows) return []
    const renewalOf = (row: Definition) => renewals?.find((one) => one.name === row.name)
    const summaryOf = (row: Definition) => renewalOf(row)?.certificate ?? data?.get(textOf(row))
    const hostsOf = (row: Definition) => {
      if (isAutomatic(row.spec)) return renewalOf(row)?.hosts.join(', ')
      return textOf(row) ? summaryOf(row)?.hosts.join(', ') : t('certificate.onNodes')
    }
    const expiry = (row: Definition) => {
      const renewal = renewalOf(row)
      const summary = summaryOf(row)
      if (renewal) return <>{summary && `${day(summary.until)} `}<RenewalBadge of={renewal} /></>
      return summary ? <Expiry of={summary} /> : '–'
    }
    return [
      { id: '.hosts', title: t('certificate.hosts'), standard: true, least: 180, value: hostsOf },
      { id: '.until', title: t('certificate.until'), standard: true, width: renewals?.length ? 290 : 190, value: (row) => summaryOf(row)?.until, show: expiry },
    ]
  }, [rows, data, renewals])
}

/** Replaces certificates in a diff with their summaries, as far as the cluster can describe them. */
export function useReadableChanges<T extends { pointer: string; before?: unknown; after?: unknown }>(cluster: string, changes: readonly T[]): T[] {
  const { data } = useSummaries(cluster, changes.flatMap(({ pointer, before, after }) => (pointer === '/certificate' ? [before, after] : [])))
  const readable = (value: unknown) => {
    const one = data?.get(value)
    return one ? t('certificate.summary', { hosts: one.hosts.join(', '), day: day(one.until), issuer: one.issuer, serial: one.serial }) : value
  }
  return changes.map((change) => ({ ...change, before: readable(change.before), after: readable(change.after) }))
}
