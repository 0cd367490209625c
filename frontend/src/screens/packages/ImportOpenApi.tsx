// Generates a typed client from an OpenAPI document, and creates its connection unless that exists.
import { Button, NativeSelect, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { useDefinitions } from '../../api/queries'
import type { Cluster, GeneratedClient } from '../../api/types'
import { generateClient, maxDocumentMiB, readDocument } from '../../shared/packages/apiDocument'
import { type Files, textOf } from '../../shared/packages/files'
import { connectionsFor } from '../../shared/packages/TemplatePicker'
import { Dialog } from '../../shared/ui/Dialog'
import { pickFiles } from '../../shared/ui/file'
import { notify } from '../../shared/ui/notice'
import { Failed, Loading } from '../../shared/ui/states'
import { useSettled } from '../../shared/ui/useSettled'
import { t } from '../../text'

export interface ImportProps {
  cluster: Cluster
  /** Returns why the client cannot be added, before its connection is created. */
  conflict: (client: GeneratedClient, name: string) => string | undefined
  onDone: (client: GeneratedClient, name: string) => void
  onClose: () => void
}

/** Only a file with the client's first line was generated, and may be replaced. */
export function fileConflict(files: Files, { path, source }: GeneratedClient): string | undefined {
  return files[path] && !textOf(files[path]).startsWith(source.slice(0, source.indexOf('\n'))) ? t('openapi.fileTaken', { path }) : undefined
}

export function ImportOpenApi({ cluster, conflict, onDone, onClose }: ImportProps) {
  const [typed, setTyped] = useState('')
  const name = typed.trim()
  const file = useMutation({
    mutationFn: readDocument,
    onSuccess: (read) => setTyped((before) => before || read.name.replace(/\.[^.]*$/, '')),
  })
  const settled = useSettled(name, 400)
  const generated = useQuery({
    queryKey: ['generate-client', cluster.id, file.submittedAt, settled], enabled: file.isSuccess && settled !== '', retry: false, gcTime: 0, staleTime: Infinity,
    queryFn: ({ signal }) => generateClient(cluster.id, { name: settled, document: file.data?.text ?? '' }, signal),
  })
  const client = settled === name ? generated.data : undefined
  const error = file.error ?? generated.error
  return (
    <Dialog title={t('openapi.title')} size="lg" onClose={onClose}>
      <div className="form">
        <div className="row">
          <Button variant="default" data-autofocus onClick={() => pickFiles({ title: t('openapi.title') }, file.mutate)}>{t('openapi.choose')}</Button>
          <span className="quiet small">{file.data?.name ?? t('openapi.help', { n: maxDocumentMiB })}</span>
        </div>
        <TextInput label={t('openapi.name')} maxLength={150} value={typed} onChange={(event) => setTyped(event.currentTarget.value)} />
        {error ? <Failed error={error} /> : file.isSuccess && name !== '' && !client && <Loading />}
        {client && <Summary client={client} />}
        <Connection cluster={cluster} name={name} client={client} conflict={client && conflict(client, name)} onDone={onDone} onClose={onClose} />
      </div>
    </Dialog>
  )
}

export function Summary({ client: { title, operations, warnings } }: { client: GeneratedClient }) {
  const list = (summary: string, lines: string[]) => (
    <details className="small"><summary>{summary}</summary><ul className="marks">{lines.map((line) => <li key={line}>{line}</li>)}</ul></details>
  )
  return (
    <div>
      <strong>{title}</strong>
      {list(t('openapi.operations', { n: operations.length }), operations.map((one) => `${one.function}: ${one.method} ${one.path}`))}
      {warnings.length > 0 && <div className="warn-text">{list(t('check.warnings', { n: warnings.length }), warnings)}</div>}
    </div>
  )
}

interface ConnectionProps extends Omit<ImportProps, 'conflict'> {
  name: string
  client: GeneratedClient | undefined
  conflict: string | undefined
}

function Connection({ cluster, name, client, conflict, onDone, onClose }: ConnectionProps) {
  const queries = useQueryClient()
  const outgoings = useDefinitions(cluster.id, 'outgoing')
  const securities = useDefinitions(cluster.id, 'security').data ?? []
  const [form, setForm] = useState<{ url?: string; allow: string; security: string }>({ allow: '', security: '' })
  const url = form.url ?? client?.url ?? ''
  const existing = outgoings.data?.find((one) => one.name === name)
  const problem = conflict ?? (existing && connectionsFor('http', [existing]).length === 0 ? t('openapi.notHttp', { name }) : undefined)
  const create = useMutation({
    mutationFn: async (generated: GeneratedClient) => {
      if (!existing) {
        const spec = { url: url.trim(), allow: form.allow.split(/[\s,]+/).filter(Boolean), ...(form.security && { security: form.security }) }
        const written = await api.createDefinition(cluster.id, { kind: 'outgoing', body: { name, spec, reason: 'import from an OpenAPI document' } })
        notify(written.problems?.[0]?.reason ?? t('openapi.created', { name }), !!written.problems?.length)
        void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      }
      onDone(generated, name)
    },
  })
  return (
    <>
      {client && !problem && (existing ? <p className="quiet small">{t('openapi.existing', { name })}</p> : (
        <>
          <TextInput label={t('openapi.url')} required value={url} onChange={(event) => setForm({ ...form, url: event.currentTarget.value })} />
          <TextInput label={t('guide.allow')} description={t('guide.allow.help')} placeholder="10.20.0.0/16" value={form.allow} onChange={(event) => setForm({ ...form, allow: event.currentTarget.value })} />
          <NativeSelect
            label={t('openapi.security')} description={client.authentication.join('; ')} value={form.security} onChange={(event) => setForm({ ...form, security: event.currentTarget.value })}
            data={[{ value: '', label: t('openapi.noSecurity') }, ...securities.map((one) => ({ value: one.name, label: one.name }))]}
          />
        </>
      ))}
      {problem && <div className="box bad" role="alert">{problem}</div>}
      {(create.error ?? outgoings.error) && <Failed error={create.error ?? outgoings.error} />}
      <div className="row end">
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button disabled={!client || !outgoings.data || !!problem || (!existing && url.trim() === '')} loading={create.isPending} onClick={() => client && create.mutate(client)}>{t('openapi.import')}</Button>
      </div>
    </>
  )
}
