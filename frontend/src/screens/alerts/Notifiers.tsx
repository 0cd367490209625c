// The destinations of alerts, each with its test button.
import { Button } from '@mantine/core'
import { Send } from 'lucide-react'
import { useDefinitions } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, Definition, Finding } from '../../api/types'
import { FindingCause } from '../../shared/health/FindingCause'
import { ObjectHealth } from '../../shared/health/HealthMark'
import { TestNotifier } from '../../shared/health/TestNotifier'
import { useFindingsOf } from '../../shared/health/useHealth'
import { href } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { plainSpec } from '../../shared/values/binding'
import { t } from '../../text'
import './alerts.css'

interface NotifierSpec {
  type?: 'mail' | 'webhook' | 'service'
  enabled?: boolean
  to?: string[]
  format?: string
  service?: string
  severity?: string
  rules?: string[]
  objects?: string[]
}

const presets = [
  ['mail', { type: 'mail' }], ['slack', { type: 'webhook', format: 'slack' }], ['teams', { type: 'webhook', format: 'teams' }],
  ['webhook', { type: 'webhook' }], ['service', { type: 'service' }],
] as const

export default function Notifiers({ cluster }: { cluster: Cluster }) {
  const notifiers = useDefinitions(cluster.id, 'notifier')
  const findings = useFindingsOf(cluster, 'notifier')
  const writable = may(cluster, 'developer')
  const create = (spec: NotifierSpec) => href(['c', cluster.id, 'new', 'notifier'], { preset: JSON.stringify({ name: '', spec }) })
  return (
    <div className="page">
      <PageHeader title={t('place.notifiers')} help={t('alerts.notifiers.help')}>
        {notifiers.data && writable && <Button component="a" href={href(['c', cluster.id, 'new', 'notifier'])}>{t('alerts.notifiers.new')}</Button>}
      </PageHeader>
      <Shown of={notifiers}>
        {(list) => list.length === 0
          ? (
            <Blank icon={Send} title={t('alerts.notifiers.none')}>
              <p className="quiet">{t('alerts.noNotifier')}</p>
              {writable && <Button.Group display="inline-flex">{presets.map(([id, spec]) => <Button key={id} component="a" variant="default" href={create(spec)}>{t(`alerts.type.${id}`)}</Button>)}</Button.Group>}
            </Blank>
          )
          : (
            <table className="plain">
              <thead>
                <tr><th>{t('column.name')}</th><th>{t('column.state')}</th><th>{t('alerts.notifiers.type')}</th><th>{t('alerts.notifiers.target')}</th><th>{t('alerts.notifiers.receives')}</th><th><span className="sr">{t('alerts.actions')}</span></th></tr>
              </thead>
              <tbody>{list.map((one) => <NotifierRow key={one.name} cluster={cluster} notifier={one} findings={findings.get(one.name)} />)}</tbody>
            </table>
          )}
      </Shown>
    </div>
  )
}

function filterText({ enabled = true, severity, rules = [], objects = [] }: NotifierSpec): string {
  if (!enabled) return t('alerts.disabled')
  const filters = [...(severity === 'critical' ? [t('status.critical')] : []), ...rules, ...objects]
  return filters.length === 0 ? t('alerts.scope.all') : filters.join(', ')
}

function NotifierRow({ cluster, notifier, findings }: { cluster: Cluster; notifier: Definition; findings: Finding[] | undefined }) {
  const { name } = notifier
  const spec = plainSpec(notifier) as NotifierSpec
  const { type = 'mail', format, to, service } = spec
  const shownType = type === 'webhook' && (format === 'slack' || format === 'teams') ? format : type
  return (
    <tr>
      <td><a href={href(['c', cluster.id, 'd', 'notifier', name])}>{name}</a></td>
      <td className="notifier-state">
        {spec.enabled === false ? <StatusBadge tone="stopped" label={t('objects.disabled')} /> : <ObjectHealth findings={findings} />}
        {findings?.map((one) => <FindingCause key={one.rule} cluster={cluster} of={one} />)}
      </td>
      <td>{t(`alerts.type.${shownType}`)}</td>
      <td>{type === 'webhook' ? <span className="quiet">{t('alerts.notifiers.secret')}</span> : service || to?.join(', ')}</td>
      <td>{filterText(spec)}</td>
      <td className="right"><TestNotifier cluster={cluster} name={name} /></td>
    </tr>
  )
}
