// Creates an API key for the MCP channel in the form. The draft gets only its name.
import { Button, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { may, writerOf } from '../../../api/role'
import type { Cluster } from '../../../api/types'
import { securityOf } from '../../../shared/activity/summary'
import { newKey } from '../../../shared/connections/apiKey'
import { useForm } from '../../../shared/form/context'
import { Confirm } from '../../../shared/ui/Confirm'
import { Copyable } from '../../../shared/ui/Copyable'
import { Dialog } from '../../../shared/ui/Dialog'
import { Failed } from '../../../shared/ui/states'
import { t } from '../../../text'
import { proposedName } from '../initial'
import { save } from '../save'
import { rememberKey } from './createdKey'
import { listedTools } from './listed'

export function AgentKey({ cluster }: { cluster: Cluster }): ReactNode {
  const { spec, readOnly, change, names, creates } = useForm()
  const [open, setOpen] = useState(false)
  if (readOnly || !may(cluster, writerOf('security'))) return null
  const security = (securityOf(spec) ?? []).filter(Boolean)
  const isRequired = security.length === 0 && listedTools(spec).some((tool) => !tool.readOnly)
  const proposed = proposedName(creates?.owner || 'agent', 'key', names('security') ?? [])
  return (
    <div className={isRequired ? 'box warn row wrap' : 'field'}>
      {isRequired && <span className="grow" role="status">{t('mcp.key.required')}</span>}
      <Button variant="default" onClick={() => setOpen(true)}>{t('mcp.key.create')}</Button>
      {open && <KeyDialog cluster={cluster} proposed={proposed} onCreated={(name) => change(['security'], [...security, name])} onClose={() => setOpen(false)} />}
    </div>
  )
}

function KeyDialog({ cluster, proposed, onCreated, onClose }: { cluster: Cluster; proposed: string; onCreated: (name: string) => void; onClose: () => void }) {
  const queries = useQueryClient()
  const [name, setName] = useState(proposed)
  const [key] = useState(newKey)
  const create = useMutation({
    gcTime: 0,
    // MCP clients commonly send a bearer token, and some no other header.
    mutationFn: () => save(cluster, { kind: 'security', name: name.trim(), spec: { type: 'apikey', header: 'Authorization', prefix: 'Bearer', key }, version: 0, reason: '' }),
    onSuccess: async (written) => {
      rememberKey(cluster, { security: written.name, secret: key })
      await queries.invalidateQueries({ queryKey: ['c', cluster.id, 'names', 'security'] })
      onCreated(written.name)
    },
  })
  if (create.data) {
    return (
      <Dialog title={t('mcp.key')} size="lg" closeOnClickOutside={false} onClose={onClose}>
        <p>{t('mcp.key.created', { name: create.data.name })}</p>
        <Copyable label={t('send.key')} text={key} />
        <div className="row end dialog-buttons"><Button onClick={onClose}>{t('send.done')}</Button></div>
      </Dialog>
    )
  }
  return (
    <Confirm calm title={t('mcp.key')} action={t('mcp.key.go')} ready={name.trim() !== ''} busy={create.isPending} onConfirm={() => create.mutate()} onClose={onClose}>
      <p>{t('mcp.key.help')}</p>
      <TextInput data-autofocus label={t('column.name')} spellCheck={false} value={name} onChange={(event) => setName(event.currentTarget.value)} />
      {create.isError && <Failed error={create.error} />}
    </Confirm>
  )
}
