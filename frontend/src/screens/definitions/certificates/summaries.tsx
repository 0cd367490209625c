// Hosts and expiry in place of a certificate's text, in lists.
import { type ReactNode, useMemo } from 'react'
import { getAt } from '../../../api/pointer'
import type { CertificateSummary, Definition } from '../../../api/types'
import { useSummaries } from '../../../shared/changes/certificates'
import type { ShownColumn } from '../../../shared/list/DataTable'
import { StatusBadge } from '../../../shared/ui/Status'
import { useNow } from '../../../shared/ui/time'
import { plainSpec } from '../../../shared/values/binding'
import { t, timeAs } from '../../../text'
import { RenewalBadge } from './RenewalBadge'
import { isAutomatic, useRenewals } from './renewals'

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
