// The settings and the content of a rollout, as its pages show them.
import { Checkbox, NumberInput, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Rollout, RolloutSource } from '../../api/types'
import { useIntegrationsOf } from '../../shared/promotion/integrations'
import { t } from '../../text'
import { itemLabel } from './labels'

type Options = Required<Pick<Rollout, 'name' | 'observe_seconds' | 'allow_unverified' | 'rehearse'>>

const defaultSeconds = 60

export const defaultOptions = (name: string, seconds = defaultSeconds): Options => ({ name, observe_seconds: seconds, allow_unverified: false, rehearse: true })

export function OptionInputs({ promotion, options, onChange }: { promotion: boolean; options: Options; onChange: (next: Options) => void }): ReactNode {
  return (
    <>
      <TextInput mt="sm" label={t('column.name')} description={promotion && t('rollout.name.help')} maxLength={100} value={options.name} onChange={(event) => onChange({ ...options, name: event.currentTarget.value })} />
      <NumberInput
        mt="sm" label={t('rollout.observe')} description={t(promotion ? 'rollout.observe.calls' : 'rollout.observe.help')} hideControls min={0} max={3600} allowDecimal={false}
        placeholder={String(defaultSeconds)} defaultValue={options.observe_seconds} onChange={(value) => onChange({ ...options, observe_seconds: value === '' ? defaultSeconds : Number(value) })}
      />
      {promotion && <Checkbox mt="sm" label={t('rehearsal.gate.option')} description={t('rehearsal.gate.option.help')} checked={options.rehearse} onChange={(event) => onChange({ ...options, rehearse: event.currentTarget.checked })} />}
      {promotion && <Checkbox mt="sm" label={t('rollout.allowUnverified')} description={t('rollout.allowUnverified.help')} checked={options.allow_unverified} onChange={(event) => onChange({ ...options, allow_unverified: event.currentTarget.checked })} />}
    </>
  )
}

const shownNames = 20

export function Names({ names }: { names: string[] }): ReactNode {
  return <>{names.slice(0, shownNames).join(', ')}{names.length > shownNames && ` ${t('health.more', { n: names.length - shownNames })}`}</>
}

export function SourceText({ name, source: { cluster, revision, keys } }: { name: string; source: RolloutSource }): ReactNode {
  const integrations = useIntegrationsOf(cluster, keys.some((key) => key.startsWith('package/'))).data?.map((one) => one.name)
  const names = keys.map((key) => itemLabel(key, undefined, integrations))
  return <>{t('rollout.source', { name, revision })} {keys.length > 0 ? <Names names={names} /> : t('rollout.source.all')}</>
}
