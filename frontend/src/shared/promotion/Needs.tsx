// Inputs for the variables and secrets that the target lacks, and for the addresses that are new to it.
import { Select, Textarea, TextInput } from '@mantine/core'
import { useId } from 'react'
import { t } from '../../text'
import { SecretText } from '../form/Secret'
import { schemes } from '../form/secrets'
import type { Answers, Need, SecretAnswer } from './answers'
import type { PromotionPlan } from './promote'

export interface AnswerProps {
  plan: PromotionPlan
  answers: Answers
  onChange: (answers: Answers) => void
}

/** Renders nothing if there is nothing to enter. */
export function Needs({ plan, answers, onChange }: AnswerProps) {
  const names = { from: plan.from.name, to: plan.to.name }
  const variables = plan.needs.filter((one) => one.type === 'variable')
  const secrets = plan.needs.filter((one) => one.type === 'secret')
  const setValue = (id: string, text: string) => onChange({ ...answers, values: { ...answers.values, [id]: text } })
  return (
    <>
      {variables.length > 0 && (
        <fieldset className="promotion-inputs">
          <legend>{t('promotion.variables', names)}</legend>
          <p className="quiet small">{t('promotion.variables.help')}</p>
          {variables.map(({ id, label, example = '' }) => (
            <Textarea
              key={id} autosize maxRows={4} spellCheck={false} label={label} description={t('promotion.example', { name: names.from, value: example.slice(0, 200) })}
              value={answers.values[id] ?? ''} onChange={(event) => setValue(id, event.currentTarget.value)}
            />
          ))}
        </fieldset>
      )}
      {secrets.length > 0 && (
        <fieldset className="promotion-inputs">
          <legend>{t('promotion.secrets', names)}</legend>
          <p className="quiet small">{t('promotion.secrets.help')}</p>
          {secrets.map((need) => <Secret key={need.id} need={need} answer={answers.secrets[need.id]} onChange={(answer) => onChange({ ...answers, secrets: { ...answers.secrets, [need.id]: answer } })} />)}
        </fieldset>
      )}
      {plan.addresses.length > 0 && (
        <fieldset className="promotion-inputs">
          <legend>{t('promotion.addresses', names)}</legend>
          <p className="quiet small">{t('promotion.addresses.help', names)}</p>
          {plan.addresses.map(({ id, label, text }) => <TextInput key={id} spellCheck={false} label={label} value={answers.values[id] ?? text} onChange={(event) => setValue(id, event.currentTarget.value)} />)}
        </fieldset>
      )}
    </>
  )
}

function Secret({ need, answer, onChange }: { need: Need; answer: SecretAnswer | undefined; onChange: (answer: SecretAnswer) => void }) {
  const id = useId()
  const { source, text } = answer ?? need.reference ?? { source: 'clear', text: '' }
  return (
    <div>
      <label htmlFor={id}>{need.label}</label>
      <div className="row">
        <div className="grow"><SecretText id={id} label={need.label} entry={{ source, text, focus: text.includes('\n') && !need.multiline }} multiline={need.multiline === true} error={false} onText={(next) => onChange({ source, text: next })} /></div>
        <Select
          w={190} aria-label={t('secret.how')} allowDeselect={false} value={source} onChange={(next) => onChange({ source: next ?? 'clear', text: '' })}
          data={[{ value: 'clear', label: t('secret.type') }, ...schemes.map((scheme) => ({ value: scheme, label: t(`secret.${scheme}`) }))]}
        />
      </div>
    </div>
  )
}
