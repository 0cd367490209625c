// Chooses the variable for a field, or creates one.
import { Button, SegmentedControl, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type SyntheticEvent, useState } from 'react'
import * as api from '../../api/operations'
import { getAt, type Path, setAt } from '../../api/pointer'
import { t } from '../../text'
import { Dialog } from '../ui/Dialog'
import { Failed, Shown } from '../ui/states'
import { isBinding, valueText } from '../values/binding'
import { check } from './check'
import { FormParts } from './context'
import { useSaveWarnings } from './useWarnings'
import { Faults, Value } from './Fields'
import type { Field } from './model'
import { embedsSecret } from './secrets'
import { useVariables, variablesKey } from './variables'

interface Props {
  cluster: string
  /** The name of the definition that the form edits. */
  owner: string
  field: Field
  at: Path
  /** The field's current value or binding. */
  value: unknown
  onChoose: (name: string) => void
  onClose: () => void
}

export default function VariableDialog(props: Props) {
  const variables = useVariables(props.cluster)
  return (
    <Dialog title={t('variables.dialog', { field: props.field.title })} size="lg" onClose={props.onClose}>
      <Shown of={variables}>{(all) => <Sources {...props} all={all} />}</Shown>
    </Dialog>
  )
}

function Sources({ all, ...props }: Props & { all: ReadonlyMap<string, unknown> }) {
  const [source, setSource] = useState(all.size > 0 ? 'existing' : 'new')
  return (
    <div className="variable-choice">
      <p className="quiet">{t('variables.about')}</p>
      <SegmentedControl aria-label={t('variables.source')} value={source} onChange={setSource} data={[{ value: 'existing', label: t('variables.existing') }, { value: 'new', label: t('variables.new') }]} />
      {source === 'new' ? <Create {...props} all={all} /> : <Existing {...props} all={all} />}
    </div>
  )
}

const maxListed = 100

function Existing({ all, value, onChoose }: Props & { all: ReadonlyMap<string, unknown> }) {
  const [search, setSearch] = useState('')
  const found = [...all].filter(([name, one]) => `${name}\n${valueText(one)}`.toLowerCase().includes(search.trim().toLowerCase()))
  if (all.size === 0) return <p className="quiet">{t('variables.none')}</p>
  return (
    <>
      <TextInput type="search" aria-label={t('variables.search')} placeholder={t('variables.search')} value={search} data-autofocus onChange={(event) => setSearch(event.currentTarget.value)} />
      {found.length === 0 && <p className="quiet" role="status">{t('variables.noMatch')}</p>}
      <div className="variable-list">
        {found.slice(0, maxListed).map(([name, one]) => (
          <button key={name} type="button" aria-current={isBinding(value) && value.var === name} onClick={() => onChoose(name)}>
            <strong className="cut">{name}</strong> <code className="cut">{valueText(one)}</code>
          </button>
        ))}
      </div>
      {found.length > maxListed && <p className="quiet">{t('bulk.more', { n: found.length - maxListed })}</p>}
    </>
  )
}

/** The field's literal value is proposed, unless it contains a credential or other bindings. */
function proposedValue({ field, value }: Props): unknown {
  if ([value].flat().some((one) => isBinding(one) || embedsSecret(one))) return undefined
  return value ?? field.default ?? (field.type === 'boolean' ? false : undefined)
}

const proposedName = ({ owner, at }: Props) => [owner, ...at.filter((part) => typeof part === 'string')].join('_').replace(/[^\p{L}\p{N}]+/gu, '_').replace(/^_/, '').toLowerCase()

function Create({ all, ...props }: Props & { all: ReadonlyMap<string, unknown> }) {
  const { cluster, onChoose, onClose } = props
  const queries = useQueryClient()
  const [name, setName] = useState(isBinding(props.value) && !all.has(props.value.var) ? props.value.var : proposedName(props))
  const [spec, setSpec] = useState<unknown>({ value: proposedValue(props) })
  const [submitted, setSubmitted] = useState(false)
  const field: Field = { ...props.field, name: 'value', required: true, when: undefined, default: undefined }
  const found = submitted ? check([field], spec, t) : []
  const create = useMutation({
    mutationFn: () => api.createDefinition(cluster, { kind: 'variable', body: { name: name.trim(), spec } }),
    onSuccess: async (written) => {
      await queries.invalidateQueries({ queryKey: variablesKey(cluster) })
      onChoose(written.name)
    },
  })
  const gate = useSaveWarnings(cluster, [{ kind: 'variable', name: name.trim(), spec }], 'confirm')
  const taken = all.has(name.trim()) && !create.isPending && !create.isSuccess
  const submit = (event: SyntheticEvent) => {
    event.preventDefault()
    setSubmitted(true)
    if (!taken && !create.isPending && name.trim() !== '' && check([field], spec, t).length === 0) gate.confirm(create.mutate)
  }
  const faults = new Map(found.map((one) => [one.pointer, [one]]))
  return (
    <form className="variable-choice" onSubmit={submit}>
      <TextInput label={t('column.name')} value={name} data-autofocus error={taken ? t('variables.taken') : submitted && name.trim() === '' && t('check.required')} onChange={(event) => setName(event.currentTarget.value)} />
      <FormParts value={{ spec, stored: spec, faults, warnings: new Map([['/value', gate.warnings.map((message) => ({ message }))]]), readOnly: false, names: () => undefined, change: (path, next) => setSpec((now: unknown) => setAt(now, path, next)) }}>
        <div className="field">
          <label className="label" htmlFor="f/value">{t('variables.value')}</label>
          <Value field={field} at={['value']} id="f/value" />
          <Faults at={['value']} />
          <div className="help" id="f/value-help">{t('variables.createHelp')}</div>
        </div>
      </FormParts>
      {[getAt(spec, ['value'])].flat().some(embedsSecret) && <div className="box warn" role="alert">{t('variables.credential')}</div>}
      {create.isError && <Failed error={create.error} />}
      <div className="row end">
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button type="submit" loading={create.isPending || gate.checking}>{t('variables.create')}</Button>
      </div>
    </form>
  )
}
