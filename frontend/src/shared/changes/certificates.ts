// Describes the certificates in differences by their subject, hosts, issuer and expiry.
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { isObject } from '../../api/pointer'
import type { CertificateSummary } from '../../api/types'
import { t, timeAs } from '../../text'

/** The summaries by text. */
export function useSummaries(cluster: string, values: readonly unknown[]): UseQueryResult<Map<unknown, CertificateSummary | undefined>> {
  const texts = values.filter((one): one is string => typeof one === 'string' && one !== '')
  return useQuery({
    queryKey: ['certificate-summaries', cluster, texts], enabled: texts.length > 0 && cluster !== '', staleTime: Infinity, gcTime: 0, retry: false,
    queryFn: async ({ signal }) => {
      const { items } = await api.describeCertificates(cluster, { body: { texts } }, { signal })
      return new Map<unknown, CertificateSummary | undefined>(texts.map((text, i) => [text, items[i]?.summary]))
    },
  })
}

const begin = '-----BEGIN CERTIFICATE-----'
const end = '-----END CERTIFICATE-----'

/** Returns the PEM of a value that has certificates and no key. The server omits the lines that two long chains start and end with. */
export function pemOf(value: unknown): string | undefined {
  if (typeof value !== 'string' || value.includes('PRIVATE KEY')) return undefined
  const whole = value.replace(/^…\n(?=MI[\w+/]{62})/, `${begin}\n`)
  return whole.includes(begin) ? whole.replace(/(?<=\n)…$/, `${end}\n`) : undefined
}

function summaryText({ subject = '', hosts, until, issuer, serial }: CertificateSummary): string {
  const names = hosts.includes(subject.toLowerCase()) ? hosts : [subject, ...hosts].filter(Boolean)
  return t('certificate.summary', { hosts: names.join(', '), day: timeAs(until, { dateStyle: 'medium' }), issuer, serial })
}

/** A value, or the members of an object: a promotion has a certificate and its key as one value. */
const partsOf = (value: unknown): unknown[] => (isObject(value) ? Object.values(value) : [value])

/** Returns a function that replaces the certificates among the values with their summaries, as far as the cluster can describe them. */
export function useDescribed(cluster: string, values: readonly unknown[]): (value: unknown) => unknown {
  const { data } = useSummaries(cluster, values.flatMap(partsOf).map(pemOf))
  const described = (value: unknown): unknown => {
    const pem = pemOf(value) ?? ''
    const summary = data?.get(pem)
    const count = pem.split(begin).length - 1
    if (!summary) return value
    return count > 1 ? t('certificate.summary.several', { summary: summaryText(summary), n: count }) : summaryText(summary)
  }
  return (value) => (isObject(value) ? Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, described(inner)])) : described(value))
}

/** Replaces the certificates in a diff with their summaries. */
export function useReadableChanges<T extends { before?: unknown; after?: unknown }>(cluster: string, changes: readonly T[]): T[] {
  const described = useDescribed(cluster, changes.flatMap(({ before, after }) => [before, after]))
  return changes.map((change) => ({ ...change, before: described(change.before), after: described(change.after) }))
}
