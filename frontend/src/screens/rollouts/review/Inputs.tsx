// Inputs for one cluster's own values: the variables and secrets that it lacks, and site fields that are new to it.
import { Select, Textarea } from '@mantine/core'
import { type ReactNode, useId, useState } from 'react'
import { getAt, isObject } from '../../../api/pointer'
import { useKinds } from '../../../api/queries'
import type { Definition, Kind, MergeItem } from '../../../api/types'
import { type Field, fieldsOfKind } from '../../../shared/form/model'
import { SecretText } from '../../../shared/form/Secret'
import { credentialEncoding, type Encoding, fieldEncoding, isExternal, schemes } from '../../../shared/form/secrets'
import { definitionLabel } from '../../../shared/ui/kinds'
import { Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { itemLabel } from '../labels'
import { inputText, parseInput, withEntry } from './answers'
import type { Planned, Plans } from './plans'

const masked = '•••'

/** The source's value by field ID. An item with several fields, such as a certificate and its key, has an object. */
function sourceValues({ id, source }: MergeItem): [string, unknown][] {
  if (!isObject(source) || 'ref' in source || 'var' in source) return source === undefined ? [] : [[id, source]]
  return Object.entries(source).map(([name, value]) => [id.replace(/[^./]*$/, name), value])
}

/** `examples` are the source's definitions, if it is reachable. */
export function Inputs({ entry, plans, source, examples }: { entry: Planned; plans: Plans; source: string; examples: Definition[] }): ReactNode {
  const { plan, answers } = entry
  const variables = [...new Set([...plan.missing ?? [], ...Object.keys(answers.variables)])].sort()
  const secrets = [...Object.keys(answers.values), ...plan.errors?.flatMap((one) => (one.code === 'secret_missing' ? one.item ?? [] : [])) ?? []]
  const fields = new Map<string, unknown>([...secrets.map((id) => [id, masked] as const), ...plan.items.filter((one) => one.action === 'copy' && one.cause === 'site').flatMap(sourceValues)])
  if (variables.length + fields.size === 0) return null
  const title = t('review.values', { name: entry.name })
  return (
    <section className="panel review-inputs" aria-label={title}>
      <div className="panel-head"><h2>{title}</h2></div>
      <p className="quiet small">{t('review.values.help')}</p>
      {variables.map((name) => {
        const example = examples.find((one) => one.kind === 'variable' && one.name === name)
        return (
          <Textarea
            key={name} autosize maxRows={4} spellCheck={false} label={definitionLabel({ kind: 'variable', name })} aria-label={`variable/${name}`} value={answers.variables[name] ?? ''}
            description={example && t('promotion.example', { name: source, value: inputText(getAt(example.spec, ['value'])).slice(0, 200) })}
            onChange={({ currentTarget: { value } }) => plans.answer([entry.id], (now) => ({ ...now, variables: { ...now.variables, [name]: value } }))}
          />
        )
      })}
      {fields.size > 0 && <Fields entry={entry} plans={plans} fields={fields} />}
    </section>
  )
}

function Fields({ entry, plans, fields }: { entry: Planned; plans: Plans; fields: Map<string, unknown> }): ReactNode {
  return (
    <Shown of={useKinds(entry.id)}>
      {(kinds) => [...fields.keys()].sort().map((id) => {
        const proposed = fields.get(id)
        const value = id in entry.answers.values ? entry.answers.values[id] : proposed
        const set = (next: unknown) => plans.answer([entry.id], (now) => ({ ...now, values: withEntry(now.values, id, next) }))
        const { field, key } = fieldOf(kinds, id)
        const label = itemLabel(id, kinds)
        const encoding = field?.type === 'secret' ? fieldEncoding : field && credentialEncoding(field, key, proposed === masked ? 'secret:' : proposed)
        return encoding
          ? <Secret key={id} name={id} label={label} initial={value === masked ? undefined : value} encoding={encoding} multiline={field?.multiline === true} onChange={set} />
          : <Textarea key={id} autosize maxRows={4} spellCheck={false} label={label} aria-label={id} defaultValue={inputText(value)} onChange={({ currentTarget: { value: text } }) => set(text === '' ? null : parseInput(text, proposed))} />
      })}
    </Shown>
  )
}

/** The field that KIND/NAME/FIELD names, and the key if it is an entry of a map. */
function fieldOf(kinds: Kind[], id: string): { field: Field | undefined; key: string } {
  const [name, , ...rest] = id.split('/')
  const kind = kinds.find((one) => one.name === name)
  const path = rest.join('/').split('.')
  let field: Field | undefined
  for (let fields = kind && fieldsOfKind(kind); fields && path.length > 0; fields = field?.fields) {
    const next = path.shift()
    field = fields.find((one) => one.name === next)
  }
  return { field, key: path.join('.') }
}

function Secret({ name, label, initial, encoding, multiline, onChange }: { name: string; label: string; initial: unknown; encoding: Encoding; multiline: boolean; onChange: (value: unknown) => void }): ReactNode {
  const id = useId()
  const [{ source, text }, setEntry] = useState(() => {
    const secret = encoding.read(initial) ?? ''
    const [scheme = '', ...rest] = typeof secret === 'string' ? ['clear', secret] : isExternal(secret.ref) ? secret.ref.split(':') : ['clear']
    return { source: scheme, text: rest.join(':') }
  })
  const change = (source: string, text: string) => {
    setEntry({ source, text })
    onChange(text === '' ? undefined : encoding.write(source === 'clear' ? text : { ref: `${source}:${text}` }))
  }
  return (
    <div className="review-secret">
      <label htmlFor={id}>{label}</label>
      <Select
        aria-label={t('secret.how')} allowDeselect={false} value={source} onChange={(next) => change(next ?? 'clear', '')}
        data={[{ value: 'clear', label: t('secret.type') }, ...schemes.map((scheme) => ({ value: scheme, label: t(`secret.${scheme}`) }))]}
      />
      <SecretText id={id} label={name} entry={{ source, text, focus: text.includes('\n') && !multiline }} multiline={multiline} error={false} onText={(next) => change(source, next)} />
    </div>
  )
}
