import { MultiSelect, Select, Textarea, TextInput } from '@mantine/core'
import { CodeXml, Database, FileOutput, Send } from 'lucide-react'
import { soapPreset } from '../../../shared/connections/wsdl'
import { connectionsFor, driverOf } from '../../../shared/packages/TemplatePicker'
import { href } from '../../../shared/router/router'
import { Panel } from '../../../shared/ui/Panel'
import { Failed, Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { Cards } from '../Cards'
import { ConnectionSelect, type Form, ofKind, Text } from '../fields'
import { emptyTargets, isNewTable } from './draft'
import { isMapped, type Target } from './model'
import { OperationFields } from './OperationFields'
import { useTables } from './queries'
import { SoapFields } from './SoapFields'
import { columnName, drivers, type SQLTarget } from './sql'
import type { MapperForm } from './useMapper'

const icons = { sql: Database, http: Send, soap: CodeXml, file: FileOutput }
const kinds = ['sql', 'http', 'soap', 'file'] as const

export function TargetSection({ mapper, form }: { mapper: MapperForm; form: Form }) {
  const { draft: { target, choices }, update, isDeployed } = mapper
  const isDescribed = target.kind === 'http' && (target.operation ?? mapper.draft.document) !== undefined
  const cards = kinds.map((value) => ({ value, icon: icons[value], title: value === 'soap' ? 'SOAP' : t(`guide.target.${value}`), help: t(`mapper.target.${value}`) }))
  const choose = (kind: Target['kind']) => update({ target: emptyTargets[kind], key: undefined, edits: {}, choices: { ...choices, target: kind === 'soap' ? 'http' : kind, connection: '' } })
  return (
    <Panel title={t('guide.target')} className="guide-section">
      {isDeployed
        ? <p>{t('guide.connection')}: <a href={href(['c', form.cluster.id, 'd', 'outgoing', choices.connection])}>{choices.connection}</a></p>
        : <><Cards label={t('guide.target')} cards={cards} value={target.kind} onChange={choose} /><ConnectionFields mapper={mapper} form={form} /></>}
      {target.kind === 'http' && <OperationFields mapper={mapper} target={target} />}
      {target.kind === 'soap' && <SoapFields key={choices.connection} mapper={mapper} target={target}><ExampleFields mapper={mapper} target={target} /></SoapFields>}
      {target.kind !== 'sql' && !isDescribed && !mapper.soap && <ExampleFields mapper={mapper} target={target} />}
      {target.kind === 'sql' && (isNewTable(mapper.draft) ? <NewTable mapper={mapper} form={form} /> : <ExistingTable mapper={mapper} target={target} />)}
    </Panel>
  )
}

function ConnectionFields({ mapper: { draft: { target, choices, document }, update }, form }: { mapper: MapperForm; form: Form }) {
  const options = connectionsFor(choices.target, ofKind(form.existing, 'outgoing'))
  const choose = (connection: string) => {
    const driver = driverOf(options.find((one) => one.name === connection)) ?? 'sqlite'
    update({ choices: { ...choices, connection }, ...(target.kind === 'sql' && { target: { ...target, driver, schema: '', table: '' }, key: undefined, edits: {} }) })
  }
  if (target.kind === 'soap') {
    const chooseSoap = (connection: string | null) => update({ choices: { ...choices, connection: connection ?? '' }, target: { ...target, operation: '' }, edits: {} })
    return (
      <>
        <Select label={t('guide.connection')} description={t('mapper.soap.help')} searchable limit={100} data={options.map((one) => one.name)} value={choices.connection || null} onChange={chooseSoap} />
        {choices.connection === '' && <p className="small"><a href={href(['c', form.cluster.id, 'new', 'outgoing'], { preset: soapPreset })}>{t('soap.client.create')}</a></p>}
      </>
    )
  }
  const isNew = choices.connection === ''
  return (
    <>
      <div className="guide-fields">
        <ConnectionSelect create={t(`guide.new.${target.kind}`)} options={options} value={choices.connection} error={form.errors.connection} onChange={choose} />
        {isNew && target.kind === 'sql' && <Text form={form} field="table" label={t('guide.table')} />}
        {isNew && target.kind === 'http' && <Text form={form} field="url" label={t('guide.url')} placeholder="https://api.example.com" />}
        {isNew && target.kind === 'file' && <Text form={form} field="outboxFolder" label={t('guide.outboxFolder')} />}
      </div>
      {isNew && target.kind === 'http' && <Text form={form} field="allow" label={t('guide.allow')} description={t('guide.allow.help')} placeholder="10.20.0.0/16" />}
      {isNew && target.kind === 'http' && (
        <Select
          label={t('openapi.security')} description={document?.authentication.join('; ')} placeholder={t('openapi.noSecurity')} searchable limit={100}
          data={ofKind(form.existing, 'security').map((one) => one.name)} value={choices.security ?? null} onChange={(name) => form.set({ security: name ?? undefined })}
        />
      )}
      {isNew && target.kind === 'http' && <p className="small"><a href={href(['c', form.cluster.id, 'new', 'security'])}>{t('mapper.credential.create')}</a></p>}
    </>
  )
}

function NewTable({ mapper: { mapping: { fields, target }, update }, form }: { mapper: MapperForm; form: Form }) {
  const key = target.kind === 'sql' ? target.key : []
  const preset = JSON.stringify({ name: '', spec: { type: 'sql' } })
  return (
    <>
      <p className="small quiet">{t('mapper.newTable')} {t('guide.sqlite.help')} <a href={href(['c', form.cluster.id, 'new', 'outgoing'], { preset })}>{t('guide.sql.server')}</a></p>
      <MultiSelect label={t('mapper.key')} description={t('mapper.key.help')} data={fields.filter((field) => isMapped(field) || key.includes(columnName(field))).map(columnName)} value={key} onChange={(next) => update({ key: next })} />
    </>
  )
}

function ExistingTable({ mapper, target }: { mapper: MapperForm; target: SQLTarget }) {
  if (!drivers.includes(target.driver)) return <div className="box warn" role="alert">{t('mapper.error.driver')}</div>
  return <TableFields mapper={mapper} target={target} />
}

function TableFields({ mapper: { cluster, draft, update, table, keys, mapping }, target }: { mapper: MapperForm; target: SQLTarget }) {
  const tables = useTables(cluster.id, draft.choices.connection)
  const choose = (chosen: string | null) => {
    const [schema = '', name = ''] = JSON.parse(chosen ?? '[]') as string[]
    update({ target: { ...target, schema, table: name }, key: undefined, edits: {} })
  }
  const key = mapping.target.kind === 'sql' ? mapping.target.key : []
  const modes = new Map([[], ...keys, key].map((one) => [JSON.stringify(one), one.length === 0 ? t('mapper.mode.insert') : t('mapper.mode.upsert', { key: one.join(', ') })]))
  return (
    <>
      <Shown of={tables} isNew>
        {({ items, more }) => (items.length === 0
          ? <p className="quiet">{t('mapper.noTables')}</p>
          : (
            <Select
              label={t('guide.table')} description={more && t('mapper.moreTables')} searchable limit={100} allowDeselect={false} onChange={choose}
              data={items.map(({ schema = '', name }) => ({ value: JSON.stringify([schema, name]), label: schema === '' ? name : `${schema}.${name}` }))}
              value={target.table === '' ? null : JSON.stringify([target.schema, target.table])}
            />
          ))}
      </Shown>
      {table.isError && <Failed error={table.error} retry={() => void table.refetch()} />}
      {table.data && (
        <Select
          label={t('mapper.mode')} description={t(key.length === 0 ? 'mapper.mode.insert.help' : 'mapper.mode.upsert.help')} allowDeselect={false}
          data={[...modes].map(([value, label]) => ({ value, label }))} value={JSON.stringify(key)} onChange={(chosen) => update({ key: JSON.parse(chosen ?? '[]') as string[] })}
        />
      )}
    </>
  )
}

const placeholders = { http: '{"id": "A-1", "lines": [{"sku": "X", "quantity": 1}]}', soap: '{"sku": "X", "quantity": 1}', file: 'sku;price;valid_from' }

function ExampleFields({ mapper: { update, exampleError, soap }, target }: { mapper: MapperForm; target: Exclude<Target, SQLTarget> }) {
  return (
    <>
      {target.kind === 'http' && (
        <div className="guide-fields">
          <Select className="guide-method" label={t('guide.method')} allowDeselect={false} data={['POST', 'PUT', 'PATCH', 'DELETE']} value={target.method} onChange={(method) => update({ target: { ...target, method: method ?? 'POST' } })} />
          <TextInput label={t('guide.apiPath')} placeholder="/orders/{id}" maxLength={2000} spellCheck={false} value={target.path} onChange={(event) => update({ target: { ...target, path: event.currentTarget.value.trim() } })} />
        </div>
      )}
      {target.kind === 'soap' && !soap && (
        <TextInput label={t('mapper.operation')} maxLength={500} spellCheck={false} value={target.operation} onChange={(event) => update({ target: { ...target, operation: event.currentTarget.value.trim() } })} />
      )}
      <Textarea
        label={t('mapper.example')} description={t(`mapper.example.${target.kind}`)} className="guide-input" rows={6} resize="vertical" maxLength={50_000} spellCheck={false}
        placeholder={placeholders[target.kind]} value={target.example} error={exampleError} onChange={(event) => update({ target: { ...target, example: event.currentTarget.value } })}
      />
    </>
  )
}
