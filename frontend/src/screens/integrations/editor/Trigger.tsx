// The settings of the channel or job, in the form that its schema describes.
import { MultiSelect, NumberInput } from '@mantine/core'
import { useLayoutEffect, useMemo } from 'react'
import { setAt } from '../../../api/pointer'
import type { Kind } from '../../../api/types'
import { BufferProposal } from '../../../shared/connections/BufferProposal'
import { withMqttFields } from '../../../shared/connections/mqttBuffer'
import { shownPointers } from '../../../shared/form/check'
import { type FormContext, FormParts } from '../../../shared/form/context'
import { Fields } from '../../../shared/form/Fields'
import { applies, type Field, fieldsOfKind, prune } from '../../../shared/form/model'
import { useNames } from '../../../shared/form/names'
import { CommonSchedule } from '../../../shared/jobs/CommonSchedule'
import { usePreview } from '../../../shared/jobs/queries'
import { choiceOf } from '../../../shared/jobs/rules'
import { zoneNames } from '../../../shared/jobs/zones'
import { useSettled } from '../../../shared/ui/useSettled'
import { t, time } from '../../../text'
import { Connection, Create, fileTypes, typeOf, useCredentialTypes, withDefinition } from './Connection'
import { isWithin, optionText, problemText, useEditing, useError, useSetting } from './context'
import { helpBelow, KindSelect, More, Text } from './controls'
import { withScheduleZone } from './defaults'
import { put } from './draft'
import { withFolderSetting } from './files'
import { sourceKind } from './parts'

type Spec = Record<string, unknown>

/** Settings that are generated, or that have their own control. */
const hidden = new Set([
  'transport', 'service', 'connection', 'security', 'zone', 'body', 'track', 'csv', 'xml', 'soap', 'zato', 'multipart', 'params',
  'sql.local_times',
  ...['batch', 'bad_records', 'entries', 'record', 'sheet', 'columns', 'charset', 'parallel', 'min_records', 'byte_positions', 'record_length', 'subfolders'].map((name) => `file.${name}`),
])

/** Settings whose default in an integration is not the schema's. */
const generatedDefaults = new Set(['timeout', 'max_body', 'retries', 'method'])

/** The errors of the fields that a form shows, by pointer. */
function useFaults(owner: string, pointers: readonly string[]): FormContext['faults'] {
  const { problems, claim } = useEditing()
  const pointerOf = (at: string) => at.slice(owner.length).replaceAll('.', '/')
  const own = problems.filter(({ at, warning }) => !warning && isWithin(at, owner) && pointers.includes(pointerOf(at)))
  const locations = own.map((one) => one.at).join('\n')
  useLayoutEffect(() => {
    const releases = locations.split('\n').filter(Boolean).map(claim)
    return () => releases.forEach((release) => release())
  }, [claim, locations])
  return new Map(own.map((one) => [pointerOf(one.at), [one.cause ? one : { message: problemText(one) }]]))
}

/** The fields that are shown at once, or else the others. */
function divided(fields: readonly Field[], wanted: boolean, isBasic: (name: string) => boolean, prefix = ''): Field[] {
  return fields.flatMap((field) => {
    const name = prefix + field.name
    const basic = !field.advanced && isBasic(name)
    if (hidden.has(name)) return []
    if (!field.fields || !basic) return basic === wanted ? [field] : []
    const inner = divided(field.fields, wanted, isBasic, `${name}.`)
    return inner.length > 0 ? [{ ...field, help: '', fields: inner }] : []
  })
}

function SchemaFields({ kind, basic }: { kind: Kind; basic: boolean }) {
  const editing = useEditing()
  const { cluster, draft: { model }, edit } = editing
  const owner = kind.name === 'job' ? 'job' : 'channel'
  const at = ['model', 'source', owner]
  const all = useMemo(() => fieldsOfKind(kind), [kind])
  const source = sourceKind(model.source)
  const rare = ['enabled', 'readings', 'file.settle', 'file.after', ...(source === 'topic' ? [] : ['topic'])]
  const isBasic = (name: string) => (owner === 'job' ? name === 'payload' && source === 'schedule' : !rare.includes(name))
  const spec = { ...(owner === 'channel' && { transport: source }), ...model.source[owner] }
  // The conditions can refer to hidden fields, so they are evaluated here.
  const applicable = (source === 'mqtt' ? withMqttFields(all, spec, ['values', 'batch']) : all).filter((field) => applies(field, all, spec) && (field.name !== 'async' || source !== 'http'))
  const fields = divided(applicable.map((field) => ({ ...put(field, ['when'], undefined), ...(generatedDefaults.has(field.name) && { default: undefined }) })), basic, isBasic)
  const faults = useFaults(`source.${owner}`, shownPointers(fields, spec))
  const form: FormContext = {
    spec, stored: spec, faults, readOnly: false, names: useNames(cluster), variables: { cluster: cluster.id, owner: model.name },
    creates: { cluster, owner: model.name },
    change: (path, value) => edit((now) => put(now, at, prune(all, setAt(now.model.source[owner], path, value)))),
  }
  return fields.length > 0 && <div className="builder-schema" data-basic={basic || undefined}><FormParts value={form}><Fields fields={fields} at={[]} /></FormParts></div>
}

export function MoreTriggerSettings({ kind }: { kind: Kind }) {
  const { job } = useEditing().draft.model.source
  return <More title={t(job ? 'builder.job.more' : 'builder.channel.more')} open={job !== undefined && !choiceOf(job)}><SchemaFields kind={kind} basic={false} /></More>
}

export function JobSettings({ kind }: { kind: Kind }) {
  const [job, set] = useSetting<Spec>(['source', 'job'])
  const { cron: _, interval: __, at: ___, ...rest } = job ?? {}
  const { cluster, draft: { model: { source } }, edit } = useEditing()
  const setZone = (zone: string) => edit((now) => ({ ...now, model: withScheduleZone(now.model, zone) }))
  const next = usePreview(cluster.id, { zone: source.zone, ...useSettled(job, 250), service: 'preview' }, 1, true).data?.next?.[0]
  return (
    <>
      <div className="builder-schedule" role="group" aria-label={t('guide.source.schedule')}>
        <CommonSchedule spec={job ?? {}} onRule={(rule) => set({ ...rest, ...rule })} />
        <Text at={['source', 'job', 'zone']} label="builder.reading.zone" placeholder={source.zone || 'UTC'} offers={zoneNames()} onChange={setZone} />
      </div>
      {next && <p className="small quiet">{t('builder.nextRun', { time: time(next.planned) })}</p>}
      <SchemaFields kind={kind} basic />
    </>
  )
}

export function ChannelSettings({ kind, transport }: { kind: Kind; transport: string }) {
  const { cluster, gallery, set } = useEditing()
  const at = ['source', 'channel']
  const [channel = {}] = useSetting<Spec>(at)
  const fields = useMemo(() => fieldsOfKind(kind), [kind])
  const isFile = transport === 'file'
  const folder = gallery.sources.find((one) => one.id === 'file')
  const response = channel['async'] ? 'queue' : 'wait'
  return (
    <>
      {fields.some((one) => one.name === 'connection' && applies(one, fields, channel)) && (
        <Connection at={[...at, 'connection']} types={isFile ? fileTypes : [transport]} offer={isFile ? folder?.definitions[0] : undefined} />
      )}
      <SchemaFields kind={kind} basic />
      {transport === 'mqtt' && <BufferProposal cluster={cluster.id} spec={channel} onChange={(spec) => set(at, spec)} />}
      {isFile && <Subfolders />}
      {isFile && <p className="small quiet">{t('builder.inbox.help')}</p>}
      {transport === 'http' && (
        <>
          <Access />
          <div>
            <KindSelect label="builder.response" group="response" kinds={['queue', 'wait']} value={response} onChange={(next) => set(at, prune(fields, put(channel, ['async'], next === 'queue' || undefined)))} />
            <p className="small quiet">{optionText('response', `${response}.help`)}</p>
          </div>
        </>
      )}
    </>
  )
}

function Subfolders() {
  const { edit } = useEditing()
  const at = ['channel', 'file', 'subfolders']
  const [levels] = useSetting<number>(['source', ...at])
  return (
    <NumberInput
      label={t('builder.subfolders')} description={levels ? t('builder.subfolders.help') : undefined} inputWrapperOrder={helpBelow} placeholder={t('builder.subfolders.none')} error={useError(['source', ...at])}
      max={20} clampBehavior="strict" allowDecimal={false} allowNegative={false} value={levels ?? ''} onChange={(next) => edit((now) => withFolderSetting(now, at, Number(next) || undefined))}
    />
  )
}

function Access() {
  const { draft, gallery, existing, edit } = useEditing()
  const types = useCredentialTypes('channel')
  const at = ['source', 'channel', 'security']
  const [names = [], set] = useSetting<string[]>(at)
  const offer = gallery.sources.find((one) => one.id === 'http')?.definitions.find((one) => one.kind === 'security')
  const pending = draft.definitions.find((one) => one.kind === 'security')?.name ?? '*'
  const credentials = existing.filter((one) => one.kind === 'security' && !['oauth2', 'ntlm', 'pgp'].includes(typeOf(one))).map((one) => one.name)
  const choose = (next: string[]) => (offer && next.includes('*') ? edit((now) => withDefinition(now, existing, [...at, names.length], offer)) : set(next.length > 0 ? next : undefined))
  return (
    <div>
      <MultiSelect
        label={t('guide.access')} placeholder={names.length === 0 ? t('guide.access.public') : ''} searchable limit={100} value={names} onChange={choose}
        data={[{ value: pending, label: optionText('new', 'apikey') }, ...[...new Set([...credentials, ...names])].filter((name) => name !== pending)]}
      />
      <Create kind="security" at={['model', ...at, names.length]} types={types}>{t('builder.credential.create')}</Create>
    </div>
  )
}
