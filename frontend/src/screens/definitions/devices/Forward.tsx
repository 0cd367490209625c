// Creates a service that posts a channel's readings to an HTTP receiver, with its connection.
import { Button, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../../api/operations'
import { confirmed } from '../../../api/role'
import type { Cluster } from '../../../api/types'
import { privateNetwork } from '../../../shared/connections/network'
import { useForm } from '../../../shared/form/context'
import { Confirm } from '../../../shared/ui/Confirm'
import { Failed } from '../../../shared/ui/states'
import { t } from '../../../text'

const reason = 'forward readings'

/** Both requests fail if their name exists, so nothing is overwritten. */
async function createForwarder(cluster: Cluster, name: string, spec: object): Promise<void> {
  const connection = `${name}.api`
  const { files } = await api.starterCode(cluster.id, { body: { name, language: 'typescript', target: 'http', connection, with_channel: true } })
  await api.createDefinition(cluster.id, { kind: 'outgoing', body: { name: connection, spec, reason } })
  try {
    await api.deploy(cluster.id, { body: { packages: [{ name, files }], reason, base: { [name]: '' } } }, { headers: confirmed(cluster) })
  } catch (error) {
    await api.deleteDefinition(cluster.id, { kind: 'outgoing', name: connection, 'If-Match': '"1"' }, { headers: confirmed(cluster) }).catch(() => undefined)
    throw error
  }
}

export function Forward({ cluster }: { cluster: Cluster }) {
  const [open, setOpen] = useState(false)
  return !useForm().readOnly && (
    <div>
      <Button variant="default" onClick={() => setOpen(true)}>{t('devices.forward')}</Button>
      {open && <ForwardDialog cluster={cluster} onClose={() => setOpen(false)} />}
    </div>
  )
}

function ForwardDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const { change } = useForm()
  const queries = useQueryClient()
  const [name, setName] = useState('readings')
  const [url, setUrl] = useState('')
  const [typedAllow, setAllow] = useState<string>()
  const allow = typedAllow ?? privateNetwork(url)
  const service = `${name}.forward`
  const create = useMutation({
    mutationFn: () => createForwarder(cluster, name, { type: 'http', url, allow: allow.match(/[^\s,]+/g) ?? undefined }),
    onSuccess: () => {
      change(['service'], service)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
  })
  const [validName, validUrl] = [/^[A-Za-z][\w.-]{0,59}$/.test(name), /^https?:\/\/[^\s{}]+$/.test(url)]
  return (
    <Confirm calm cluster={cluster} title={t('devices.forward')} action={t('devices.forward.create')} busy={create.isPending} ready={validName && validUrl} onConfirm={() => create.mutate()} onClose={onClose}>
      <div className="device-stack">
        <p>{t('devices.forward.help', { service, connection: `${name}.api` })}</p>
        <TextInput label={t('guide.url')} data-autofocus placeholder="https://example.com/readings" value={url} error={url !== '' && !validUrl && t('guide.error.url')} onChange={(event) => setUrl(event.currentTarget.value.trim())} />
        <TextInput label={t('guide.allow')} description={t('guide.allow.help')} value={allow} onChange={(event) => setAllow(event.currentTarget.value)} />
        <TextInput label={t('column.name')} value={name} error={!validName && t('guide.error.name')} onChange={(event) => setName(event.currentTarget.value)} />
        {create.isError && <Failed error={create.error} />}
      </div>
    </Confirm>
  )
}
