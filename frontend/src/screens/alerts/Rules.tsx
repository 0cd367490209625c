// The effective alert rules: the built-in ones and the definitions.
import { Button } from '@mantine/core'
import { may } from '../../api/role'
import type { AlertRule, Cluster } from '../../api/types'
import { choiceLabel } from '../../shared/form/choices'
import { conditions } from '../../shared/health/describe'
import { type SortedColumn, SortedTable } from '../../shared/list/SortedTable'
import { href } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Shown } from '../../shared/ui/states'
import { severityTone, StatusBadge } from '../../shared/ui/Status'
import { relativeSpan, span, t } from '../../text'
import { useRules } from './queries'
import './alerts.css'

export default function Rules({ cluster }: { cluster: Cluster }) {
  const rules = useRules(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.alertRules')} help={t('alerts.rules.help')} command={{ cluster, words: ['alerts', 'rules'] }}>
        {rules.data && may(cluster, 'developer') && <Button component="a" href={href(['c', cluster.id, 'new', 'alert'])}>{t('alerts.rules.new')}</Button>}
      </PageHeader>
      <Shown of={rules}>
        {(list) => (
          <SortedTable className="alert-rules" rows={list} columns={columns()} actions>
            {(sorted) => sorted.map((one) => <RuleRow key={one.name} cluster={cluster} rule={one} />)}
          </SortedTable>
        )}
      </Shown>
    </div>
  )
}

const columns = (): SortedColumn<AlertRule>[] => [
  { id: 'name', title: t('column.name'), value: titleOf },
  { id: 'condition', title: t('alerts.rules.condition'), value: conditionText },
  { id: 'severity', title: t('alerts.rules.severity'), value: (rule) => rule.severity },
  { id: 'fires', title: t('alerts.rules.fires'), value: (rule) => (rule.disabled || rule.no_alert ? undefined : rule.for_seconds) },
]

/** A built-in rule's name is a code, so its condition names it. */
const titleOf = (rule: AlertRule): string => (rule.defined ? rule.name : choiceLabel('alert.condition', rule.condition))

function conditionText(rule: AlertRule): string {
  const { threshold = 0 } = rule
  const condition = conditions.find((one) => one === rule.condition)
  return condition ? t(`alerts.when.${condition}`, { n: threshold, span: span(threshold) }) : rule.condition
}

function firesText({ disabled, no_alert: noAlert, for_seconds: seconds }: AlertRule): string {
  if (disabled) return t('alerts.disabled')
  if (noAlert) return t('alerts.rules.never')
  return seconds > 0 ? t('alerts.rules.after', { span: relativeSpan(seconds) }) : t('alerts.rules.immediately')
}

/** The form of a new definition that replaces a built-in rule, filled with that rule's settings. */
function customizeAt(cluster: string, { name, condition, severity, threshold, for_seconds: seconds, no_alert: noAlert }: AlertRule): string {
  const spec = { condition, severity, threshold, for: seconds > 0 ? `${seconds}s` : undefined, notify: !noAlert }
  return href(['c', cluster, 'new', 'alert'], { preset: JSON.stringify({ name, spec }) })
}

function RuleRow({ cluster, rule }: { cluster: Cluster; rule: AlertRule }) {
  const { name } = rule
  const definition = ['c', cluster.id, 'd', 'alert', name]
  const action = t(rule.defined ? 'alerts.rules.edit' : 'alerts.rules.customize')
  return (
    <tr>
      <td>
        {rule.defined ? <a href={href(definition)}>{name}</a> : <span title={name}>{titleOf(rule)}</span>}{' '}
        {rule.defined && rule.built_in && <span className="badge" data-tone="accent">{t('form.customized')}</span>}
      </td>
      <td>
        {conditionText(rule)}
        {rule.objects && <div className="small quiet">{rule.objects.join(', ')}</div>}
      </td>
      <td><StatusBadge tone={severityTone(rule.severity)} /></td>
      <td>{firesText(rule)}</td>
      <td className="right">
        {may(cluster, 'developer') && <a href={rule.defined ? href(definition, { tab: 'form' }) : customizeAt(cluster.id, rule)} aria-label={`${action}: ${name}`}>{action}</a>}
      </td>
    </tr>
  )
}
