// The input of a variable's own value: a choice of its type, and the input for that type.
import { Select } from '@mantine/core'
import { type ComponentType, useState } from 'react'
import { readNumber, writeJSON } from '../../api/json'
import { getAt } from '../../api/pointer'
import { t } from '../../text'
import { valueText } from '../values/binding'
import { same } from '../values/diff'
import { useForm } from './context'
import type { InputProps } from './inputProps'
import type { Field } from './model'

const scalar = (type: Field['type']): Field => ({ name: '', title: '', type, required: true, multiline: false })

const types = {
  text: { type: 'string' },
  lines: { type: 'string', multiline: true },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  list: { type: 'list', item: scalar('string') },
  numbers: { type: 'list', item: scalar('number') },
} satisfies Record<string, Partial<Field>>

type ValueType = keyof typeof types

/** Also true for a number that is too long for a float (see readJSON). */
const isNumber = (value: unknown) => /^-?\d/.test(writeJSON(value))

function typeOf(value: unknown): ValueType {
  if (Array.isArray(value)) return value.length > 0 && value.every(isNumber) ? 'numbers' : 'list'
  if (typeof value === 'boolean') return 'boolean'
  if (value !== undefined && isNumber(value)) return 'number'
  return typeof value === 'string' && value.includes('\n') ? 'lines' : 'text'
}

/** Retains as much of a value as the new type can hold. */
function convert(value: unknown, type: ValueType): unknown {
  const texts = [value ?? []].flat().map(valueText)
  if (type === 'boolean') return texts[0] === 'true'
  const items = type === 'number' || type === 'numbers' ? texts.filter((one) => /^-?\d+(\.\d+)?$/.test(one)).map(readNumber) : texts
  return types[type].type === 'list' && items.length > 0 ? items : items[0]
}

/** `Value` is the form's input for any field, which in turn renders this component. */
export function VariableValue({ field, at, id, Value }: InputProps & { Value: ComponentType<InputProps> }) {
  const { spec, stored, readOnly, change } = useForm()
  const value = getAt(spec, at)
  const [chosen, setChosen] = useState({ type: typeOf(value), value })
  if (!same(chosen.value, value)) { // Undo and Discard also restore the type
    setChosen({ type: value !== undefined && same(value, getAt(stored, at)) && (typeOf(value) !== 'text' || chosen.type !== 'lines') ? typeOf(value) : chosen.type, value })
  }
  const { type } = chosen
  const choose = (next: ValueType) => {
    const converted = convert(value, next)
    setChosen({ type: next, value: converted })
    change(at, converted)
  }
  const invalid = (type === 'number' || type === 'numbers') && ![value ?? []].flat().every(isNumber)
  return (
    <>
      <div className="item">
        <Select
          aria-label={t('variables.type')} w={170} allowDeselect={false} readOnly={readOnly} value={type} onChange={(next) => { if (next) choose(next) }}
          data={(Object.keys(types) as ValueType[]).map((one) => ({ value: one, label: t(`variables.types.${one}`) }))}
        />
        <div className="grow row"><Value field={{ ...scalar('string'), title: field.title, ...(type === 'text' && { example: field.example }), ...types[type] }} at={at} id={id} /></div>
      </div>
      {invalid && <div className="fault" role="alert" tabIndex={-1} data-unread>{t('variables.notNumber')}</div>}
    </>
  )
}
