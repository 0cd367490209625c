// The schedule in the form of a job or a backup. The fields of the definition are its custom choices.
import { type ReactNode, useState } from 'react'
import { getAt } from '../../api/pointer'
import { optionalText, t } from '../../text'
import { inputId, useForm } from '../form/context'
import { Faults, One } from '../form/Fields'
import type { Placed } from '../form/layout'
import { CommonSchedule } from './CommonSchedule'
import { choiceOf, type Rule } from './rules'
import { choiceText } from './words'

export function ScheduleField({ options }: { options: readonly Placed[] }): ReactNode {
  const form = useForm()
  const { spec, readOnly, change } = form
  const [chosen, setChosen] = useState<string>()
  const set = options.filter((one) => getAt(spec, one.at) !== undefined)
  const rule = Object.fromEntries(options.map(({ field, at }) => [field.name, getAt(spec, at) ?? field.default]))
  const common = choiceOf(rule)
  // A custom choice stays, also while what is typed happens to be a common schedule.
  const custom = chosen !== undefined || set.length > (common ? 1 : 0) ? set[0]?.field.name ?? chosen : undefined
  if (custom !== chosen) setChosen(custom)
  const onRule = (next: Rule) => {
    setChosen(undefined)
    for (const { field, at } of options) change(at, getAt(next, [field.name]))
  }
  const onChoose = (name: string) => {
    setChosen(name)
    for (const { field, at } of options) if (field.name !== name) change(at, undefined)
  }
  const choices = options.map(({ field }) => ({ value: field.name, label: optionalText(`jobs.custom.${field.name}`) ?? field.title }))
  const isShown = (one: Placed) => custom !== undefined && (one.field.name === custom || set.includes(one))
  const id = inputId(form, ['schedule'])
  return (
    <div className="field fields-choice">
      <div>
        <div className="label">{readOnly ? t('jobs.when') : <label htmlFor={id}>{t('jobs.when')}</label>}</div>
        {readOnly
          ? custom === undefined && common && choiceText(common)
          : <CommonSchedule id={id} spec={rule} cronOnly={!('interval' in rule)} custom={{ options: choices, chosen: custom, onChoose }} onRule={onRule} />}
      </div>
      {options.map((one) => (isShown(one) ? <One key={one.field.name} {...one} /> : <Faults key={one.field.name} at={one.at} scope={one.scope} />))}
    </div>
  )
}
