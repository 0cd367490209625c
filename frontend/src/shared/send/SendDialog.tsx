// Sends one real message through a channel. The credential stays in this component's state.
import { Button, Textarea, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { type ReactNode, useContext, useState } from 'react'
import { useDropTarget } from '../../api/dropTarget'
import type { Opened } from '../../api/files'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { ChannelMessage, Cluster } from '../../api/types'
import { bytes, t } from '../../text'
import { requestOf } from '../activity/curl'
import { PausedIntegration } from '../integrations/Paused'
import { useIntegrationOfChannel } from '../integrations/queries'
import type { Task } from '../todo/task'
import { TaskDialog } from '../todo/TaskDialog'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Dialog } from '../ui/Dialog'
import { pickFiles } from '../ui/file'
import { Shown } from '../ui/states'
import { Credential } from './Credential'
import { KnownSecret } from './knownSecret'
import { type Attachment, credentialHeader, encoded, isProduction, isTyped, maxMessage, ofFile, typeOf } from './message'
import { NextSteps } from './NextSteps'
import { useProgress } from './progress'
import { type Destination, useDestination } from './queries'
import { indented, Result, Unsent } from './Result'
import './send.css'

export interface SendProps {
  cluster: Cluster
  channel: string
  /** Replaces the channel's example. */
  attachment?: Attachment | undefined
  onSent?: () => void
  onClose: () => void
}

export default function SendDialog(props: SendProps): ReactNode {
  const destination = useDestination(props.cluster.id, props.channel)
  if (destination.data) return <Form {...props} to={destination.data} />
  return destination.isError && <Dialog title={t('send.title', { name: props.channel })} onClose={props.onClose}><Shown of={destination}>{() => null}</Shown></Dialog>
}

function useMessage({ spec, input, security }: Destination, first: Attachment | undefined) {
  const { transport = 'http' } = spec
  const [example] = useState(() => requestOf(transport === 'http' ? spec : { method: 'POST', params: 'separate' }, input))
  const known = useContext(KnownSecret)
  const usable = security.some(({ name }) => name === known?.name) ? known : undefined
  const [fields, setFields] = useState({
    attachment: first, file: first?.name ?? '', path: example.path, text: indented(example.text),
    type: (first && typeOf(first)) ?? example.type, security: usable?.name ?? security.find(isTyped)?.name ?? '', secret: usable?.secret ?? '',
  })
  const set = (changed: Partial<typeof fields>) => setFields((now) => ({ ...now, ...changed }))
  const attach = ({ files: [file] }: Opened) => file && set({ attachment: ofFile(file), file: file.name, type: typeOf(ofFile(file)) ?? example.type })
  const credential = security.find(({ name }) => name === fields.security)
  const hasBody = example.hasBody || fields.attachment !== undefined
  const build = async (): Promise<ChannelMessage> => {
    const content = fields.attachment ? await fields.attachment.base64() : encoded(fields.text)
    if (transport !== 'http') return transport === 'file' ? { content, file: fields.file, ...(fields.attachment?.sample && { sample: true }) } : { content }
    const headers = { ...(hasBody && fields.type !== '' && { 'Content-Type': fields.type }), ...credentialHeader(credential, fields.secret) }
    return { content, method: example.method, path: fields.path, headers }
  }
  return { ...fields, transport, method: example.method, hasBody, tooLarge: (fields.attachment?.size ?? 0) > maxMessage, set, attach, build }
}

type Message = ReturnType<typeof useMessage>

function Form({ cluster, channel, attachment, onSent, onClose, to }: SendProps & { to: Destination }) {
  const message = useMessage(to, attachment)
  const { transport } = message
  useDropTarget(message.attach)
  const send = useMutation({
    gcTime: 0, onSuccess: () => onSent?.(),
    mutationFn: async (of: Message) => api.sendMessage(cluster.id, { name: channel, body: await of.build() }, { headers: confirmed(cluster) }),
  })
  const last = send.variables
  const isSameFile = last?.attachment === message.attachment // another file has no result yet
  const isEdited = last?.text !== message.text || last.path !== message.path
  const sent = isSameFile ? send.data : undefined
  const integration = useIntegrationOfChannel(cluster.id, channel)
  const progress = useProgress(cluster.id, channel, integration, sent)
  const [task, setTask] = useState<Task>()
  if (task) return <TaskDialog task={task} onClose={() => setTask(undefined)} />
  const again = () => send.mutate(message)
  const buttons = progress && progress.state !== 'refused' && !isEdited
    ? <NextSteps cluster={cluster} integration={integration?.name} progress={progress} start={setTask} onAgain={again} onClose={onClose} />
    : undefined
  const complete = !message.tooLarge && (transport !== 'file' || (message.attachment !== undefined && message.file !== ''))
  const words = ['send', channel, ...(message.attachment?.sample ? ['--sample'] : []), ...(transport === 'http' ? ['--path', message.path] : []), ...(message.hasBody ? ['-d', `@${message.file || 'message.json'}`] : [])]
  return (
    <Confirm
      calm cluster={cluster} title={t('send.title', { name: channel })} action={t(sent && !isEdited ? 'send.again' : 'send.go')} dismiss={t(send.isIdle ? 'action.cancel' : 'send.done')}
      ready={complete} busy={send.isPending} buttons={buttons} aside={<CopyCommand cluster={cluster} words={words} />} onConfirm={again} onClose={onClose}
    >
      <div className="send">
        {isProduction(cluster) && <div className="box warn" role="alert">{t('send.production', { name: cluster.name })}</div>}
        <p className="quiet">{t(transport === 'file' ? 'send.help.file' : transport === 'topic' ? 'send.help.topic' : 'send.help.http', { connection: to.spec.connection ?? '' })}</p>
        {transport === 'http' && <TextInput label={t('send.path', { method: message.method })} value={message.path} onChange={(event) => message.set({ path: event.currentTarget.value })} />}
        {message.hasBody && <Content of={message} />}
        {to.security.length > 0 && <Credential all={to.security} value={message} onChange={message.set} />}
        {send.isError && isSameFile && <Unsent error={send.error} />}
        {integration?.paused && <PausedIntegration cluster={cluster} name={integration.name} />}
        {sent && progress && <Result key={sent.at + progress.state} cluster={cluster} channel={channel} sent={sent} progress={progress} hasRuns={integration !== undefined && !integration.outdated} />}
      </div>
    </Confirm>
  )
}

function Content({ of }: { of: Message }) {
  const { attachment, transport, set } = of
  return (
    <>
      {!attachment && transport !== 'file' && <Textarea label={t('send.content')} autosize minRows={3} maxRows={8} spellCheck={false} value={of.text} onChange={(event) => set({ text: event.currentTarget.value })} />}
      <div className="row wrap">
        <Button variant="default" onClick={() => pickFiles({}, of.attach)}>{t('send.choose')}</Button>
        <span className="quiet grow">{attachment ? `${attachment.name} (${bytes(attachment.size)})` : t('send.drop')}</span>
      </div>
      {of.tooLarge && <div className="box bad" role="alert">{t('send.tooLarge')}</div>}
      {attachment?.size === 0 && <div className="box warn">{t('send.empty')}</div>}
      {attachment && transport === 'file' && <TextInput label={t('send.file')} value={of.file} onChange={(event) => set({ file: event.currentTarget.value })} />}
      {attachment && transport === 'http' && <TextInput label={t('send.type')} value={of.type} onChange={(event) => set({ type: event.currentTarget.value })} />}
    </>
  )
}
