// Adapts the generic form to Modbus, OPC UA and the buffer of MQTT. It changes how fields are shown, not what they store.
import { SegmentedControl } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { getAt, type Path, pointerOf, setAt } from '../../../api/pointer'
import type { Cluster, Kind } from '../../../api/types'
import { BufferProposal } from '../../../shared/connections/BufferProposal'
import { withMqttFields } from '../../../shared/connections/mqttBuffer'
import type { FormContext } from '../../../shared/form/context'
import { hasFault } from '../../../shared/form/layout'
import type { Field } from '../../../shared/form/model'
import { isBinding } from '../../../shared/values/binding'
import { t } from '../../../text'
import { ClientCertificate } from './Certificates'
import './devices.css'
import { Forward } from './Forward'
import { PollingNode, SerialNode, SerialPorts } from './Placement'
import { rulesPath } from './points'
import { isDevice, withProposed } from './proposed'
import { Registers } from './Registers'
import { Variables } from './Variables'

interface Shown {
  fields: Field[]
  form: FormContext
}

/** Changes fields by their pointers; null hides one. */
type Changes = Record<string, Partial<Field> | null>

function adapted(fields: Field[], changes: Changes, at = ''): Field[] {
  return fields.flatMap((field) => {
    const pointer = `${at}/${field.name}`
    return changes[pointer] === null ? [] : [{ ...field, ...changes[pointer], ...(field.fields && { fields: adapted(field.fields, changes, pointer) }) }]
  })
}

const noHelp = { help: '', typeHelp: undefined }
const followedBy = (more: ReactNode) => (input: ReactNode) => stack(input, more)
const stack = (first: ReactNode, second: ReactNode) => <div className="device-stack">{first}{second}</div>

/** Other definitions pass through unchanged. */
export function useDeviceForm(cluster: Cluster, kind: Kind, isNew: boolean, { fields, form }: Shown): Shown {
  const [asText, setAsText] = useState(false)
  const [serial, setSerial] = useState(false)
  if (kind.name !== 'channel' && kind.name !== 'outgoing') return { fields, form }
  const selector = kind.name === 'channel' ? 'transport' : 'type'
  const change = (path: Path, value: unknown) => {
    form.change(path, value)
    if (isNew && path[0] === selector && isDevice(value)) form.change([], withProposed(setAt(form.spec, path, value)))
    if (path.join() === 'modbus,serial,device') setSerial(true) // so that clearing the port does not hide its field
  }
  const shown = { fields, form: { ...form, change } }
  const type = getAt(form.spec, [selector])
  if (kind.name === 'channel' && type === 'mqtt') return mqttForm(cluster, shown)
  if (!isDevice(type)) return shown
  if (kind.name === 'channel') return channelForm(cluster, shown, type, asText, setAsText)
  if (type === 'modbus') return modbusForm(cluster, shown, serial, setSerial)
  return { fields, form: { ...shown.form, inputs: { '/opcua/certificate': followedBy(<ClientCertificate cluster={cluster} />) } } }
}

function mqttForm(cluster: Cluster, { fields, form }: Shown): Shown {
  const proposal = <BufferProposal cluster={cluster.id} spec={form.spec} onChange={form.readOnly ? undefined : (spec) => form.change([], spec)} />
  return { fields: adapted(withMqttFields(fields, form.spec, ['values']), { '/nodes': { advanced: false } }), form: { ...form, after: { ...form.after, '/readings/buffer': proposal } } }
}

function channelForm(cluster: Cluster, { fields, form }: Shown, type: 'modbus' | 'opcua', asText: boolean, setAsText: (on: boolean) => void): Shown {
  const [pointer, Table] = type === 'modbus' ? ['/modbus/registers', Registers] : ['/opcua/nodes', Variables]
  const toggle = <button type="button" className="link small device-toggle" onClick={() => setAsText(!asText)}>{t(asText ? 'devices.asTable' : 'devices.asText')}</button>
  const table = <><Table cluster={cluster} /><p className="quiet small">{type === 'modbus' && t('devices.registers.help')} {t('devices.conversion')}</p></>
  const inputs = {
    [pointer]: (input: ReactNode) => stack(toggle, asText ? input : table),
    '/service': followedBy(<Forward cluster={cluster} />),
    '/nodes': followedBy(<PollingNode cluster={cluster} />),
  }
  // The unit ID decides what the table shows, so it comes first.
  const rank = (field: Field) => (field.name === 'unit' ? 0 : field.type === 'map' ? 2 : field.type === 'boolean' ? 3 : 1)
  const changes = {
    '/nodes': { ...noHelp, advanced: false }, '/modbus/unit': { advanced: false, rank: 1 }, '/body': { advanced: true }, '/track': { advanced: true },
    ...(!asText && { [pointer]: noHelp, '/readings/values': form.search ? {} : null }),
  }
  // The table writes the whole spec, so a change of this field is its Undo, which includes the conversions.
  const change = (path: Path, value: unknown) => {
    form.change(path, value)
    if (!asText && pointerOf(path) === pointer) form.change(rulesPath, getAt(form.stored, rulesPath))
  }
  const sorted = fields.map((field) => (field.name === type ? { ...field, help: '', fields: [...field.fields ?? []].sort((a, b) => rank(a) - rank(b)) } : field))
  return { fields: adapted(sorted, changes), form: { ...form, inputs, change } }
}

const networkFields = ['/host', '/port', '/allow']
const portFields = ['device', 'parity', 'stop_bits'].map((name) => `/modbus/serial/${name}`)
const pathOf = (pointer: string) => pointer.split('/').slice(1)

function modbusForm(cluster: Cluster, { fields, form }: Shown, chosen: boolean, setSerial: (on: boolean) => void): Shown {
  const isSet = (pointer: string) => getAt(form.spec, pathOf(pointer)) !== undefined
  const rtu = getAt(form.spec, ['modbus', 'framing']) === 'rtu'
  const serial = isSet('/modbus/serial/device') || (chosen && rtu && !isSet('/host'))
  const choose = (line: string) => {
    form.change(['modbus', 'framing'], line === 'tcp' ? undefined : 'rtu')
    for (const pointer of line === 'serial' ? networkFields : line === 'rtu' ? portFields : ['/modbus/serial']) form.change(pathOf(pointer), undefined)
    setSerial(line === 'serial')
  }
  const lines = (
    <div className="field">
      <SegmentedControl
        aria-label={t('devices.line')} readOnly={form.readOnly} value={serial ? 'serial' : rtu ? 'rtu' : 'tcp'} onChange={choose}
        data={(['tcp', 'rtu', 'serial'] as const).map((value) => ({ value, label: t(`devices.line.${value}`) }))}
      />
    </div>
  )
  const showsFraming = form.search || hasFault(form, ['modbus', 'framing']) || isBinding(getAt(form.spec, ['modbus', 'framing']))
  const hidden = (serial ? networkFields : portFields).filter((pointer) => !isSet(pointer) && !hasFault(form, pathOf(pointer)))
  const changes = Object.fromEntries([...hidden, ...(showsFraming ? [] : ['/modbus/framing'])].map((pointer) => [pointer, null]))
  const inputs = { '/modbus/serial/node': followedBy(<SerialNode cluster={cluster} />), '/modbus/serial/device': followedBy(<SerialPorts cluster={cluster} />) }
  return { fields: adapted(fields, { '/host': { requiredIfUsed: !serial }, ...changes }), form: { ...form, inputs, after: { '/type': lines } } }
}
