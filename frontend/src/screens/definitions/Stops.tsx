// What stops when a definition goes or is switched off: who refers to it, and who calls it.
import { useQueries } from '@tanstack/react-query'
import { useKnownIntegrations } from '../../api/integrations'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import { useStats } from '../../api/queries'
import type { Cluster, Definition, Figures } from '../../api/types'
import { integrationAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { definitionLabel } from '../../shared/ui/kinds'
import { plainSpec } from '../../shared/values/binding'
import { t, time } from '../../text'
import { type Uses, usesOf } from './integrationUses'

/** More than these are counted, not looked at one by one. */
const most = 40

const useUsers = (cluster: Cluster, definitions: readonly Definition[]) =>
  useQueries({
    queries: definitions.map((one) => ({
      queryKey: ['c', cluster.id, 'references', one.kind, one.name],
      queryFn: async () => (await api.listReferences(cluster.id, { kind: one.kind, name: one.name })).items ?? [],
    })),
  })

/** False if each of the definitions is known to be referenced by a field of one that remains. */
export function useDeletable(cluster: Cluster, definitions: readonly Definition[]): boolean {
  const answers = useUsers(cluster, definitions.slice(0, most))
  const remains = (user: { kind: string; name: string }): boolean => !definitions.some((one) => one.kind === user.kind && one.name === user.name)
  return definitions.some((_, i) => !answers[i]?.data?.some((user) => !user.code && remains(user)))
}

export function StopsOf({ cluster, definitions }: { cluster: Cluster; definitions: Definition[] }) {
  const looked = definitions.slice(0, most)
  const stats = useStats(cluster.id)
  const integrations = useKnownIntegrations(cluster.id).data?.items
  const missing = called(looked) ? (stats.data?.coverage.missing ?? []) : []
  const answers = useUsers(cluster, looked)
  return (
    <div className="stops" tabIndex={0} role="region" aria-label={t('stops.title')}>
      <ul>
        {looked.map((one, i) => {
          const users = (answers[i]?.data ?? []).filter((user) => !user.code)
          const figures = figuresOf(one, stats.data)
          return (
            <li key={one.name}>
              <strong>{one.name}</strong>{endpointOf(one)}
              {one.kind === 'tunnel' && getAt(plainSpec(one), ['enabled']) !== false && <div style={{ color: 'var(--sb-down)' }}>{t('stops.tunnel')}</div>}
              {figures && figures.count > 0 && <div style={{ color: 'var(--sb-down)' }}>{t('stops.calls', { n: figures.count, since: time(figures.from) })}{figures.in_flight > 0 && ' ' + t('stops.now', { n: figures.in_flight })}</div>}
              {figures && figures.count === 0 && <div className="quiet">{t('stops.noCalls')}</div>}
              {users.length > 0 && (
                <div>{t('stops.used', { n: users.length })}{' '}
                  {users.slice(0, 8).map((user, j) => <span key={user.kind + user.name + user.pointer}>{j > 0 && ', '}<a href={href(['c', cluster.id, 'd', user.kind, user.name])}>{definitionLabel(user)}</a>{one.kind === 'variable' && ` (${user.pointer?.slice(1)})`}</span>)}
                  {users.length > 8 && ' …'}
                </div>
              )}
              <CodeUses cluster={cluster} uses={usesOf(answers[i]?.data, integrations)} />
            </li>
          )
        })}
      </ul>
      {missing.length > 0 && <p className="quiet">{t('stops.missing', { nodes: missing.join(', ') })}</p>}
      {definitions.length > most && <p className="quiet">{t('bulk.more', { n: definitions.length - most })}</p>}
    </div>
  )
}

/** The integrations and source lines that name a definition, and fail without it. They do not block its deletion. */
export function CodeUses({ cluster, uses: { integrations, code } }: { cluster: Cluster; uses: Uses }) {
  return (
    <>
      {integrations.length > 0 && <div><span style={{ color: 'var(--sb-down)' }}>{t('stops.integrations', { n: integrations.length })}</span> <IntegrationLinks cluster={cluster} of={integrations} /></div>}
      {code.length > 0 && (
        <div>
          <span style={{ color: 'var(--sb-down)' }}>{t('stops.code', { n: code.length })}</span>{' '}
          {code.slice(0, 8).map((use, i) => <span key={`${use.name} ${use.code} ${i}`}>{i > 0 && ', '}<a href={href(['c', cluster.id, 'd', use.kind, use.name])}>{use.name}</a> ({use.code})</span>)}
          {code.length > 8 && ' …'}
        </div>
      )}
    </>
  )
}

export function IntegrationLinks({ cluster, of }: { cluster: Cluster; of: Uses['integrations'] }) {
  return of.map(({ name }, i) => <span key={name}>{i > 0 && ', '}<a href={integrationAt(cluster.id, name)}>{name}</a></span>)
}

/** Whether some of them are things that are called. */
const called = (definitions: readonly Definition[]) => definitions.some((one) => one.kind === 'channel' || one.kind === 'service')

/** Calls on all nodes, when the definition is something that is called. */
function figuresOf(one: { kind: string; name: string }, stats: { services: Figures[]; channels: Figures[] } | undefined): Figures | undefined {
  if (one.kind === 'channel') return stats?.channels?.find((other) => other.channel === one.name)
  if (one.kind === 'service') return stats?.services?.find((other) => other.service === one.name)
  return undefined
}

/** Where it is reached, as far as its spec says in words that all kinds share. */
function endpointOf(one: Definition): string {
  const spec = (plainSpec(one) ?? {}) as Record<string, unknown>
  const place = [spec.method, spec.path ?? spec.url ?? spec.host].filter((part) => typeof part === 'string').join(' ')
  return place === '' ? '' : ` · ${place}`
}
