// Calls one tool through its channel, as an agent would.
import { Button } from '@mantine/core'
import { type ReactNode, useMemo } from 'react'
import { isObject } from '../../../api/pointer'
import type { ChannelTool, Cluster } from '../../../api/types'
import { check } from '../../../shared/form/check'
import { useFaults } from '../../../shared/form/useFaults'
import { CallInput, useCallInput } from '../../../shared/send/CallInput'
import { Credential, type TypedCredential } from '../../../shared/send/Credential'
import { credentialHeader, isProduction, isTyped } from '../../../shared/send/message'
import { type Destination, useDestination } from '../../../shared/send/queries'
import { Unsent } from '../../../shared/send/Result'
import '../../../shared/send/send.css'
import { Confirm } from '../../../shared/ui/Confirm'
import { CopyCommand } from '../../../shared/ui/CopyCommand'
import { Dialog } from '../../../shared/ui/Dialog'
import { Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { CallResult } from './CallResult'
import { withoutRequestId } from './schema'
import { argumentsOf, useToolCall } from './useToolCall'

interface Props {
  cluster: Cluster
  channel: string
  tool: ChannelTool
  credential: TypedCredential | undefined
  onCredential: (next: TypedCredential) => void
  onClose: () => void
}

export function CallDialog(props: Props): ReactNode {
  const destination = useDestination(props.cluster.id, props.channel)
  if (destination.data) return <Form {...props} security={destination.data.security} />
  return destination.isError && <Dialog title={t('mcp.call.title', { name: props.tool.name })} onClose={props.onClose}><Shown of={destination}>{() => null}</Shown></Dialog>
}

const writingActions = { unused: 'mcp.call', repeatable: 'mcp.call.repeat', edited: 'mcp.call.new' } as const

function Form({ cluster, channel, tool, security, credential: typed, onCredential, onClose }: Props & { security: Destination['security'] }) {
  const schema = useMemo(() => (tool.read_only ? tool.input : withoutRequestId(tool.input)), [tool])
  const input = useCallInput({ input: schema }, {})
  const values = 'value' in input.typed && isObject(input.typed.value) ? input.typed.value : undefined
  const [faults, setFaults] = useFaults(input.fields, { spec: values })
  const credential = typed && security.some(({ name }) => name === typed.security) ? typed : { security: security.find(isTyped)?.name ?? '', secret: '' }
  const headers = credentialHeader(security.find(({ name }) => name === credential.security), credential.secret)
  const { send, requestId, state, call, callWithNewId } = useToolCall(cluster, channel, tool, { values: values ?? {}, headers })
  const submit = () => {
    const found = input.view === 'form' ? check(input.fields, values, t) : []
    setFaults(found)
    if (found.length === 0) (state === 'edited' ? callWithNewId : call)()
  }
  const words = ['send', channel, '--tool', tool.name, '-d', argumentsOf(tool, isObject(input.plain) ? input.plain : {}, requestId), ...(security.length > 0 ? ['-H', '@credential.txt'] : [])]
  const aside = (
    <span className="row wrap">
      <CopyCommand cluster={cluster} words={words} />
      {state === 'repeatable' && <Button className="push" variant="default" disabled={send.isPending} onClick={callWithNewId}>{t('mcp.call.new')}</Button>}
    </span>
  )
  return (
    <Confirm
      calm size="xl" cluster={cluster} title={t('mcp.call.title', { name: tool.name })} action={t(tool.read_only && send.data ? 'mcp.call.again' : writingActions[state])}
      dismiss={t(send.isIdle ? 'action.cancel' : 'send.done')} ready={values !== undefined} busy={send.isPending} aside={aside} onConfirm={submit} onClose={onClose}
    >
      <div className="send">
        {isProduction(cluster) && <div className="box warn" role="alert">{t('send.production', { name: cluster.name })}</div>}
        {tool.read_only ? <p className="quiet">{t('mcp.call.help')}</p> : <div className="box warn">{t('mcp.call.help.writes')}</div>}
        <CallInput of={input} faults={faults} onShown={() => setFaults([])} onSave={() => undefined} />
        {security.length > 0 && <Credential all={security} value={credential} onChange={onCredential} />}
        {send.isError && <Unsent error={send.error} />}
        {send.data && <CallResult key={send.data.cid} cluster={cluster} tool={tool} sent={send.data} isRepeat={send.variables.isRepeat} />}
        {!tool.read_only && (
          <p className="small">
            {state === 'edited' ? t('mcp.requestId.edited') : t('mcp.requestId', { id: requestId })} {state === 'repeatable' && t('mcp.requestId.used')}
          </p>
        )}
      </div>
    </Confirm>
  )
}
