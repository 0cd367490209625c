// The settings that the setup writes to the host's node.toml.
import { PasswordInput, Select, Switch, TextInput } from '@mantine/core'
import type { SetupHost } from '../../api/types'
import { t } from '../../text'
import { namesSetting } from './labels'
import { nameError } from './names'
import { joins, odbKinds, type Plan } from './plan'

export interface FieldsProps {
  plan: Plan
  host: SetupHost
  change: (change: Partial<Plan>) => void
}

const networks = ['wired', 'radio'] as const
const inherited = 'inherited'
const folded = ['traffic', 'control', 'advertise', 'upgrade_keys']

const setter = ({ plan, change }: FieldsProps, name: string) => (value: string) => change({ settings: { ...plan.settings, [name]: value } })

/** A text setting with its default as the placeholder. It is hidden if the host's release lacks it. */
export function Setting({ name, label, help, ...props }: FieldsProps & { name: string; label: string; help?: string }) {
  const current = props.host.settings[name]
  const fixed = props.host.fixed.includes(name)
  if (current === undefined) return null
  const isName = name === 'name' || name === 'cluster'
  return (
    <TextInput
      label={label} description={fixed ? t('setup.fixed') : help} placeholder={current} disabled={fixed} spellCheck={false} error={isName && nameError(props.plan.settings[name])}
      value={fixed ? current : props.plan.settings[name] ?? ''} onChange={(event) => setter(props, name)(event.currentTarget.value)}
    />
  )
}

/** The further settings open if `error`, of the last attempt, names one of them. */
export function HostFields({ error, ...props }: FieldsProps & { error: string }) {
  const { plan, host } = props
  return (
    <>
      {plan.action !== 'replace' && <Setting {...props} name="name" label={t('setup.name')} />}
      {!joins(plan) && <Odb {...props} />}
      <Network {...props} />
      {!joins(plan) && host.platform.startsWith('linux/') && <Setting {...props} name="floating_address" label={t('setup.floating')} help={t('setup.floating.help')} />}
      <Python {...props} />
      <details className="fold" open={namesSetting(error, folded)}>
        <summary>{t('setup.more')}</summary>
        <div className="form" style={{ padding: 0 }}>
          <Setting {...props} name="traffic" label={t('setup.traffic')} />
          <Setting {...props} name="control" label={t('setup.control')} />
          <Setting {...props} name="advertise" label={t('setup.advertise')} help={t('setup.advertise.help')} />
          <Setting {...props} name="upgrade_keys" label={t('setup.upgradeKeys')} help={t('setup.upgradeKeys.help')} />
        </div>
      </details>
    </>
  )
}

function Odb(props: FieldsProps) {
  const { plan, host, change } = props
  if (host.fixed.includes('odb')) return <Setting {...props} name="odb" label={t('setup.odb')} />
  return (
    <>
      <Select
        label={t('setup.odb')} description={t(`setup.odb.${plan.odb}.help`)} allowDeselect={false} value={plan.odb}
        data={odbKinds.map((kind) => ({ value: kind, label: t(`setup.odb.${kind}`) }))} onChange={(value) => change({ odb: odbKinds.find((kind) => kind === value) ?? 'replicated' })}
      />
      {plan.odb === 'server' && <PasswordInput label={t('setup.dsn')} placeholder="postgres://USER:PASSWORD@HOST/DATABASE" autoComplete="off" value={plan.dsn} onChange={(event) => change({ dsn: event.currentTarget.value })} />}
    </>
  )
}

function Network(props: FieldsProps) {
  const { plan, host } = props
  if (host.fixed.includes('network')) return <Setting {...props} name="network" label={t('setup.network')} />
  const own = networks.map((one) => ({ value: one, label: t(`setup.network.${one}`) }))
  const isNew = plan.action === 'init'
  return (
    <Select
      label={t('setup.network')} allowDeselect={false} data={isNew ? own : [{ value: inherited, label: t('setup.network.inherited') }, ...own]}
      value={plan.settings.network || (isNew ? 'wired' : inherited)} onChange={(value) => setter(props, 'network')(value === inherited ? '' : value ?? '')}
    />
  )
}

function Python(props: FieldsProps) {
  const { plan, host } = props
  if (host.fixed.includes('python')) return <Setting {...props} name="python" label={t('setup.python')} />
  return (
    <Switch
      label={t('setup.python')} description={host.python ? t('setup.python.help', { path: host.python }) : t('setup.python.none')} disabled={!host.python}
      checked={!!plan.settings.python} onChange={(event) => setter(props, 'python')(event.currentTarget.checked ? host.python ?? '' : '')}
    />
  )
}
