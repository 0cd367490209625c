// The disk buffer of an MQTT channel in the app's forms.
import { getAt } from '../../api/pointer'
import { t } from '../../text'
import type { Field } from '../form/model'

export const bufferPath = ['readings', 'buffer']

/** Whether a channel's readings wait on disk, as they do by default. */
export const isOnDisk = (spec: unknown): boolean => getAt(spec, bufferPath) !== 'memory'

/** Hides the readings settings that are named in `unused` and not set, and labels the choice without a buffer. */
export function withMqttFields(fields: readonly Field[], spec: unknown, unused: readonly string[]): Field[] {
  const isShown = ({ name }: Field): boolean => !unused.includes(name) || getAt(spec, ['readings', name]) !== undefined
  const labeled = (field: Field): Field => (field.name === 'buffer' ? { ...field, labels: new Map([...field.labels ?? [], ['memory', t('mqtt.buffer.none')]]) } : field)
  return fields.map((field) => (field.name === 'readings' && field.fields ? { ...field, fields: field.fields.filter(isShown).map(labeled) } : field))
}
