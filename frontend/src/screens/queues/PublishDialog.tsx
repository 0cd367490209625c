import { Textarea, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { readJSON } from '../../api/json'
import * as api from '../../api/operations'
import type { Cluster } from '../../api/types'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { notify } from '../../shared/ui/notice'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'

function jsonError(text: string): string | undefined {
  try {
    readJSON(text)
    return undefined
  } catch (error) {
    return t('state.fault', { why: error instanceof Error ? error.message : '' })
  }
}

/** Publishes one message to all subscriptions of a topic. */
export function PublishDialog({ cluster, topic, onClose }: { cluster: Cluster; topic: string; onClose: () => void }) {
  const [body, setBody] = useState('{}')
  const [key, setKey] = useState('')
  const publish = useMutation({
    mutationFn: () => api.publish(cluster.id, { name: topic, body: { body: readJSON(body), key } }),
    onSuccess: ({ id }) => {
      notify(t('queues.published', { id }))
      onClose()
    },
  })
  const error = jsonError(body)
  return (
    <Confirm
      calm cluster={cluster} title={t('queues.publish.title', { topic })} action={t('queues.publish')} busy={publish.isPending} ready={!error}
      aside={<CopyCommand cluster={cluster} words={['topics', 'publish', topic, '-d', body, ...(key ? ['--key', key] : [])]} />}
      onConfirm={() => publish.mutate()} onClose={onClose}
    >
      <Textarea data-autofocus label={t('queues.body')} styles={{ input: { height: 160 } }} classNames={{ input: 'mono' }} value={body} error={error} onChange={(event) => setBody(event.currentTarget.value)} />
      <TextInput mt="sm" label={t('queues.key')} description={t('queues.key.help')} value={key} onChange={(event) => setKey(event.currentTarget.value)} />
      {publish.isError && <Failed error={publish.error} />}
    </Confirm>
  )
}
