import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { ApiError } from '../../../api/http'
import { readJSON, writeJSON } from '../../../api/json'
import { admin, definitionPath, queryOf } from '../../../api/queries'
import { confirmed } from '../../../api/role'
import type { Applied, Cluster, Definition, List, Service, State } from '../../../api/types'
import { type Files, inForce } from '../../../shared/packages/files'
import { useSettled } from '../../../shared/ui/useSettled'
import { plainSpec } from '../../../shared/values/binding'
import { t } from '../../../text'
import { type Sample, updatedChannel, withSettings } from './draft'
import { channelSettings, type Example, previewFiles, readerSettings } from './generate'
import { isTable, type Mapping, type Reading } from './model'
import { notationOf, structureOf } from './sample'
import type { SQLColumn, SQLTarget } from './sql'

/** A record that the channel or the mapping rejects. Only the channel knows the line. */
export interface Reject {
  line?: number
  field?: string
  error: string
  record?: string
}

/** The response of POST /channels/preview. */
interface SampleResult {
  output?: string
  rejects: Reject[]
  more?: boolean
  error?: string
}

/** A deployed mapping, as it was when it was opened. */
export interface Opened {
  mapping: Mapping
  files: Files
  hash: string
  channel: Definition | undefined
}

const fileChannel = { transport: 'file', connection: 'preview' }
const httpChannel = { method: 'POST', path: '/preview' }

/** Sends a sample with a request, given as JSON text, once the user has stopped typing. */
function useSampleQuery<T>(cluster: string, sample: Sample | undefined, request: string | undefined, read: (result: SampleResult) => T) {
  const now = sample && request !== undefined ? `${sample.id} ${request}` : undefined
  const settled = useSettled(now, 300)
  const query = useQuery({
    queryKey: ['mapper', cluster, settled], enabled: now !== undefined && now === settled, placeholderData: keepPreviousData, retry: false, gcTime: 0, staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const body = { ...readJSON(request ?? '{}') as object, name: sample?.name, sample: sample?.base64 }
      return read(await admin<SampleResult>(cluster, 'channels/preview', { method: 'POST', body, signal }))
    },
  })
  return { query, isCurrent: now !== undefined && now === settled && !query.isFetching && !query.isPlaceholderData }
}

/** The fields of a sample, as the readers of a channel find them. */
export function useStructure(cluster: string, sample: Sample | undefined, reading: Reading, isFile: boolean) {
  const base = isTable(reading.format) ? { ...fileChannel, file: { batch: 1000 } } : httpChannel
  const channel = withSettings({ ...base, service: 'preview' }, readerSettings(reading, isFile))
  return useSampleQuery(cluster, sample, JSON.stringify({ channel }), ({ output, error, rejects: [reject] }) => {
    const structure = structureOf(readJSON(output ?? '[]'), reading.format)
    const why = error ?? (reject ? `${t('mapper.line')} ${reject.line}: ${reject.error}` : t('mapper.error.empty'))
    return { ...structure, notation: notationOf(structure.fields), error: structure.fields.length === 0 ? why : undefined }
  })
}

/** What preview.ts.tmpl returns. */
interface Output {
  results: number
  rows: unknown[]
  invalid: number
  rejected: Reject[]
  example?: Example
}

/** Runs the generated code on the sample, with the channel's settings. */
export function usePreview(cluster: string, sample: Sample | undefined, mapping: Mapping | undefined, opened: Opened | undefined) {
  let request: string | undefined
  if (mapping) {
    const service = 'mapper-preview'
    const base = { ...(mapping.inbox === '' ? httpChannel : fileChannel), service }
    const { csv, xml, file } = (opened?.channel ? updatedChannel(plainSpec(opened.channel), opened.mapping, mapping) : withSettings({}, channelSettings(mapping)))
    const channel = { ...base, body: mapping.reading.format, csv, xml, ...(mapping.inbox !== '' && { file }) }
    request = JSON.stringify({ channel, package: { name: service, files: previewFiles({ ...mapping, service }) } })
  }
  return useSampleQuery(cluster, sample, request, ({ output, rejects, more, error }) => {
    const mapped: Output = output === undefined ? { results: 0, rows: [], invalid: 0, rejected: [] } : readJSON(output) as Output
    return { ...mapped, invalid: mapped.invalid + rejects.length, rejected: [...rejects.slice(0, 50), ...mapped.rejected], more, error, mapping }
  })
}

export type Preview = ReturnType<typeof usePreview>

const connectionPath = (name: string) => `connections/${encodeURIComponent(name)}`

export const useTables = (cluster: string, connection: string) =>
  useQuery({
    queryKey: ['tables', cluster, connection], retry: false, gcTime: 0,
    queryFn: ({ signal }) => admin<{ items: { schema?: string; name: string }[]; more?: boolean }>(cluster, `${connectionPath(connection)}/tables`, { signal }),
  })

export const useColumns = (cluster: string, connection: string, target: SQLTarget | undefined) =>
  useQuery({
    queryKey: ['columns', cluster, connection, target?.schema, target?.table], enabled: connection !== '' && !!target?.table, retry: false, gcTime: 0,
    queryFn: ({ signal }) => admin<{ columns: SQLColumn[]; keys: string[][] }>(cluster, `${connectionPath(connection)}/columns${queryOf({ table: target?.table, schema: target?.schema })}`, { signal }),
  })

/** Activates the code and the channel's settings in one revision, unless the package has changed since it was opened. */
export async function saveMapping(cluster: Cluster, opened: Opened, mapping: Mapping, files: Files): Promise<string[]> {
  const { revision } = await admin<State>(cluster.id, 'state')
  const services = await admin<List<Service>>(cluster.id, 'services')
  const channel = opened.channel && await admin<Definition>(cluster.id, definitionPath('channel', opened.channel.name))
  if (inForce(services.items ?? [], mapping.name)?.hash !== opened.hash || channel?.version !== opened.channel?.version) {
    throw new ApiError({ type: 'about:blank', title: '', status: 409, code: 'conflict', detail: t('mapper.error.changed') })
  }
  const documents = channel ? [{ name: 'channel.json', text: writeJSON({ kind: 'channel', name: channel.name, spec: updatedChannel(channel.spec, opened.mapping, mapping) }) }] : []
  const body = { documents, packages: [{ name: mapping.name, files }], revision, reason: 'mapping edited' }
  const applied = await admin<Applied>(cluster.id, 'apply', { method: 'POST', headers: confirmed(cluster), body })
  return (applied.problems ?? []).map((one) => one.reason)
}
