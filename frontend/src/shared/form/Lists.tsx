// Lists, which keep their order, and maps of texts.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { flushSync } from 'react-dom'
import { writeJSON } from '../../api/json'
import { getAt, isObject, type Path } from '../../api/pointer'
import { t } from '../../text'
import { BindButton, Bound } from './Binding'
import { FormParts, inputId, useForm } from './context'
import { TextInput } from './controls'
import { Faults, Value } from './Fields'
import { Input } from './Input'
import { boundTo, type Field } from './model'
import { SecretInput } from './Secret'
import { credentialEncoding, isAuthorization } from './secrets'
import { valueText } from './valueText'

const single = new Set(['string', 'integer', 'number', 'boolean', 'duration', 'size', 'any'])

/** Adds an entry to the list around an element, and focuses its input. */
function addFocused(from: Element, add: () => void): void {
  const items = from.closest('.items')
  flushSync(add)
  const added = [...items?.querySelectorAll(':scope > div > .item') ?? []].at(-1)
  added?.querySelector<HTMLElement>('input, textarea')?.focus()
}

export function ListInput({ field, at }: { field: Field; at: Path }) {
  const form = useForm()
  const { spec, readOnly, change } = form
  const value = getAt(spec, at)
  const set = Array.isArray(value)
  const items: unknown[] = set ? value : []
  const item = field.item ?? { name: '', title: '', type: 'any', required: false, multiline: false }
  const put = (next: unknown[]) => change(at, next.length === 0 ? undefined : next)
  const move = (from: number, to: number) => {
    const next = [...items]
    next.splice(to, 0, ...next.splice(from, 1))
    put(next)
  }
  return (
    <div className="items">
      {!set && <div className="quiet small">{field.default !== undefined ? t('form.default.is', { value: valueText(field, field.default)?.replaceAll('\n', ', ') ?? writeJSON(field.default) }) : t('form.none')}</div>}
      {items.map((one, i) => (
        <div key={i}>
          <div className="item">
            {single.has(item.type) && boundTo(item, one) === undefined
              ? <Input field={{ ...item, multiline: field.multiline }} at={[...at, i]} id={inputId(form, [...at, i])} label={t('form.item', { name: field.title, n: i + 1 })} />
              : <Value field={item} at={[...at, i]} id={inputId(form, [...at, i])} />}
            <BindButton field={item} at={[...at, i]} id={inputId(form, [...at, i])} item={t('form.item', { name: field.title, n: i + 1 })} />
            {!readOnly && (
              <>
                <Button variant="subtle" px="sm" disabled={i === 0} aria-label={t('form.up', { n: i + 1 })} onClick={() => move(i, i - 1)}>↑</Button>
                <Button variant="subtle" px="sm" disabled={i === items.length - 1} aria-label={t('form.down', { n: i + 1 })} onClick={() => move(i, i + 1)}>↓</Button>
                <Button variant="subtle" px="sm" color="red" aria-label={t('form.remove', { n: i + 1 })} onClick={() => put(items.filter((_, j) => j !== i))}>✕</Button>
              </>
            )}
          </div>
          <Faults at={[...at, i]} />
        </div>
      ))}
      {!readOnly && <div><Button variant="default" onClick={(event) => addFocused(event.currentTarget, () => change(at, [...items, fresh(item)]))}>{t('form.add')}</Button></div>}
    </div>
  )
}

function fresh(item: Field): unknown {
  if (item.type === 'object') return {}
  if (item.type === 'boolean') return item.default ?? false
  return item.default ?? ''
}

function Entry({ field, at, name, value }: { field: Field; at: Path; name: string; value: unknown }) {
  const form = useForm()
  const map = getAt(form.spec, at)
  const id = inputId(form, [...at, name])
  const label = t('form.entry', { name: field.title, key: name })
  // Unlike a change of the entry itself, this retains the order of the entries.
  const change = (path: Path, next: unknown) => (next === undefined ? form.change(path, next) : form.change(at, { ...(isObject(map) && map), [name]: next }))
  const encoding = credentialEncoding(field, name, value)
  const entry = { field: { name, title: label, type: 'string', required: false, multiline: false, variable: field.variable } satisfies Field, at: [...at, name], id }
  const variable = boundTo(entry.field, value)
  if (encoding && variable === undefined) return <FormParts value={{ ...form, change }}><SecretInput field={field} at={entry.at} id={id} label={label} encoding={encoding} /></FormParts>
  return (
    <FormParts value={{ ...form, change }}>
      {variable === undefined
        ? <TextInput id={id} className="grow" value={String(value)} readOnly={form.readOnly} aria-label={label} onChange={(event) => change(entry.at, event.currentTarget.value)} />
        : <Bound {...entry} name={variable} />}
      {!isAuthorization(value) && <BindButton {...entry} item={label} />}
    </FormParts>
  )
}

/** Texts under names. A name that is being typed is kept apart until it is whole. */
export function MapInput({ field, at }: { field: Field; at: Path }) {
  const { spec, readOnly, change } = useForm()
  const [name, setName] = useState('')
  const value = getAt(spec, at)
  const map = isObject(value) ? value : {}
  const taken = Object.hasOwn(map, name)
  const add = (from: Element) => {
    if (name === '' || taken) return
    setName('')
    addFocused(from, () => change(at, { ...map, [name]: '' }))
  }
  return (
    <div className="items">
      {Object.keys(map).length === 0 && <div className="quiet small">{t('form.none')}</div>}
      {Object.entries(map).map(([key, text]) => (
        <div key={key}>
          <div className="item">
            <code className="cut" style={{ width: 180, paddingTop: 'var(--sb-2)' }} title={key}>{key}</code>
            <Entry field={field} at={at} name={key} value={text} />
            {!readOnly && <Button variant="subtle" px="sm" color="red" aria-label={t('form.removeKey', { key })} onClick={() => change([...at, key], undefined)}>✕</Button>}
          </div>
          <Faults at={[...at, key]} />
        </div>
      ))}
      {!readOnly && (
        <div className="item">
          <TextInput
            w={180} value={name} placeholder={t('form.key')} aria-label={t('form.newKey', { name: field.title })} error={taken && t('form.taken')}
            onChange={(event) => setName(event.currentTarget.value)}
            onKeyDown={(event) => {
              if (event.key !== 'Enter') return
              event.preventDefault()
              add(event.currentTarget)
            }}
          />
          <Button variant="default" disabled={name === '' || taken} onClick={(event) => add(event.currentTarget)}>{t('form.add')}</Button>
        </div>
      )}
    </div>
  )
}
