// The address of an HL7 receiver whose connection is created together with the integration.
import { Checkbox, NumberInput, TextInput } from '@mantine/core'
import { getAt, type Path } from '../../../api/pointer'
import type { IntegrationProblem } from '../../../api/types'
import { privateNetwork } from '../../../shared/connections/network'
import { t } from '../../../text'
import { allowError } from './allow'
import { useEditing, useError } from './context'
import { helpBelow } from './controls'
import { type Draft, put } from './draft'

interface Receiver {
  type?: string
  host?: string
  port?: number
  allow?: string[]
  tls?: { mode?: string }
}

const networkOf = (host = ''): string => privateNetwork(`http://${host.includes(':') ? `[${host}]` : host}`)

/** The problems of new receivers, which are not part of the model. */
export function receiverProblems({ model, definitions }: Pick<Draft, 'model' | 'definitions'>): IntegrationProblem[] {
  return model.targets.flatMap(({ connection }, i) => {
    const { type, host = '', port, allow = [] }: Receiver = definitions.find((one) => one.name === connection)?.spec ?? {}
    const problem = (field: string, message: string) => [{ at: `targets.${i}.connection.${field}`, code: '', message }]
    const network = networkOf(host)
    if (type !== 'tcp') return []
    if (!/^([\w.-]+|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i.test(host)) return problem('host', t('cause.setting_host'))
    if (!port) return problem('port', t('builder.hl7.port.missing'))
    const error = allowError(allow, network, 'builder.hl7.allow')
    return error ? problem('allow', error) : []
  })
}

/** `index` is that of the new definition, and `owner` the setting that refers to it. */
export function NewReceiver({ index, owner }: { index: number; owner: Path }) {
  const { draft, edit } = useEditing()
  const at = ['definitions', index, 'spec']
  const { host = '', port, allow, tls } = getAt(draft, at) as Receiver
  const set = (name: string, value: unknown) => edit((now) => put(now, [...at, name], value))
  const errors = { host: useError([...owner, 'host']), port: useError([...owner, 'port']), allow: useError([...owner, 'allow']) }
  return (
    <div className="builder-stack builder-nested">
      <div className="builder-grid">
        <TextInput label={t('builder.hl7.host')} placeholder="lab.example.com" spellCheck={false} error={errors.host} value={host} onChange={(event) => set('host', event.currentTarget.value.trim())} />
        <NumberInput label={t('builder.hl7.port')} max={65535} clampBehavior="strict" allowDecimal={false} allowNegative={false} hideControls error={errors.port} value={port ?? ''} onChange={(n) => set('port', n === '' ? undefined : Number(n))} />
      </div>
      <TextInput
        label={t('guide.allow')} description={t('guide.allow.help')} inputWrapperOrder={helpBelow} placeholder="10.20.0.0/16" spellCheck={false} error={errors.allow} defaultValue={allow?.join(', ')}
        onChange={(event) => set('allow', event.currentTarget.value.split(/[\s,]+/).filter(Boolean))}
      />
      <Checkbox label={t('builder.hl7.tls')} description={t('builder.hl7.tls.help')} checked={tls?.mode !== 'none'} onChange={(event) => set('tls', event.currentTarget.checked ? undefined : { mode: 'none' })} />
    </div>
  )
}
