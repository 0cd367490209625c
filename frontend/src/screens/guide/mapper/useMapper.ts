// Combines the draft with what the cluster reports about the sample and the target.
import type { Cluster } from '../../../api/types'
import { t } from '../../../text'
import { privateNetwork } from '../../../shared/connections/network'
import { type Draft, eachOf, fieldErrors, isNewTable, isRunnable, mappingOfDraft, needsDecimalMark, readingOf } from './draft'
import { packageFiles } from './generate'
import { type Column, isMapped, type Mapping } from './model'
import { type Opened, useColumns, usePreview, useStructure } from './queries'
import { tableFor } from './sample'
import { soapColumns, useSoapTarget } from './soap'
import { columnOf } from './sql'
import { exampleColumns } from './targets'

/** Whether the new HTTP connection could not reach its private address. */
const isBlocked = ({ target, choices }: Draft) =>
  target.kind === 'http' && choices.connection === '' && choices.allow?.trim() === '' && privateNetwork(choices.url) !== ''

/** The first reason why the mapping itself cannot be deployed. */
function obstacleOf(draft: Draft, mapping: Mapping): string | undefined {
  const { target, fields, reading } = mapping
  if (!draft.sample) return t('mapper.todo.sample')
  if (draft.choices.source === 'topic' && reading.format !== 'json') return t('mapper.todo.topic')
  if (fields.length === 0 || (target.kind === 'soap' && (draft.choices.connection === '' || target.operation.trim() === ''))) return t('mapper.todo.target')
  if (target.kind === 'http' && !target.operation && !/^(\/([^\s?#{}]|\{\w+\})*)?$/.test(target.path)) return t('mapper.error.path')
  if (!fields.some(isMapped) || fields.some((field) => Object.keys(fieldErrors(mapping, field)).length > 0)) return t('mapper.todo.fields')
  if (isBlocked(draft)) return t('mapper.todo.allow', { network: privateNetwork(draft.choices.url) })
  return needsDecimalMark(mapping) ? t('mapper.todo.decimal') : undefined
}

export function useMapper(cluster: Cluster, draft: Draft, opened: Opened | undefined) {
  const { sample, target, choices } = draft
  const structure = useStructure(cluster.id, sample, readingOf(draft), choices.source === 'file')
  const found = sample && structure.query.data
  const sources = found?.fields ?? []
  const table = useColumns(cluster.id, choices.connection, target.kind === 'sql' ? target : undefined)
  const soap = useSoapTarget(cluster.id, draft)
  const described: { columns: Column[]; error?: string } = target.kind !== 'sql'
    ? (soap?.request ? { columns: soapColumns(soap.request.data?.fields ?? []) } : exampleColumns(target))
    : { columns: isNewTable(draft) ? tableFor(sources, eachOf(draft, sources)) : table.data?.columns.map(columnOf) ?? [] }
  const keys = table.data?.keys ?? []
  const mapping = mappingOfDraft(draft, { reading: readingOf(draft, found?.notation), sources, columns: described.columns, keys, service: opened?.mapping.service })
  const canPreview = sources.length > 0 && isRunnable(mapping)
  const preview = usePreview(cluster.id, sample, canPreview && structure.isCurrent ? mapping : undefined, opened)
  const example = canPreview ? preview.query.data?.example : undefined
  const isPending = sample !== undefined && (!structure.isCurrent || (canPreview && !preview.isCurrent))
  return {
    mapping, sources, structure, table, soap, keys, exampleError: described.error, preview: canPreview ? preview : undefined, isPending,
    files: example && packageFiles(mapping, example, opened?.files),
    obstacle: obstacleOf(draft, mapping) ?? (example ? undefined : t('mapper.todo.record')),
  }
}

/** What every section of the mapper receives. */
export interface MapperForm extends ReturnType<typeof useMapper> {
  cluster: Cluster
  draft: Draft
  /** Whether a deployed mapping is edited, whose source and connection are fixed. */
  isDeployed: boolean
  update: (change: Partial<Draft>) => void
}
