// The settings and the content of a rollout, as its pages show them.
import { Checkbox, NumberInput, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Rollout, RolloutSource } from '../../api/types'
import { t } from '../../text'

type Options = Required<Pick<Rollout, 'name' | 'observe_seconds' | 'allow_unverified'>>

const defaultSeconds = 60

export const defaultOptions = (name: string, seconds = defaultSeconds): Options => ({ name, observe_seconds: seconds, allow_unverified: false })

export function OptionInputs({ promotion, options, onChange }: { promotion: boolean; options: Options; onChange: (next: Options) => void }): ReactNode {
  return (
    <>
      <TextInput mt="sm" label={t('column.name')} description={promotion && t('rollout.name.help')} maxLength={100} value={options.name} onChange={(event) => onChange({ ...options, name: event.currentTarget.value })} />
      <NumberInput
        mt="sm" label={t('rollout.observe')} description={t(promotion ? 'rollout.observe.calls' : 'rollout.observe.help')} hideControls min={0} max={3600} allowDecimal={false}
        placeholder={String(defaultSeconds)} defaultValue={options.observe_seconds} onChange={(value) => onChange({ ...options, observe_seconds: value === '' ? defaultSeconds : Number(value) })}
      />
      {promotion && <Checkbox mt="sm" label={t('rollout.allowUnverified')} description={t('rollout.allowUnverified.help')} checked={options.allow_unverified} onChange={(event) => onChange({ ...options, allow_unverified: event.currentTarget.checked })} />}
    </>
  )
}

export function Keys({ keys }: { keys: string[] }): ReactNode {
  return <><code>{keys.slice(0, 20).join(', ')}</code>{keys.length > 20 && ` ${t('health.more', { n: keys.length - 20 })}`}</>
}

export function SourceText({ name, source: { revision, keys } }: { name: string; source: RolloutSource }): ReactNode {
  return <>{t('rollout.source', { name, revision })} {keys.length > 0 ? <Keys keys={keys} /> : t('rollout.source.all')}</>
}
