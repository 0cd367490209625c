// Has the server complete and preview a draft. A response is dropped if the user has changed the draft since the request.
import { useEffect } from 'react'
import { problemOf } from '../../../api/http'
import * as api from '../../../api/operations'
import type { Options } from '../../../api/request'
import type { IntegrationAnalysis, IntegrationAnalyzeRequest, IntegrationDescribeRequest, IntegrationDescription, IntegrationModel, IntegrationPreview, IntegrationPreviewRequest, IntegrationSample, IntegrationTarget } from '../../../api/types'
import { withDefaults } from './defaults'
import { type Draft, getDraft, newPart, type Part, put, setDraft } from './draft'
import { isDownload } from './files'
import { renamedAfterGroup } from './firstValue'
import { hasOnlyParameters } from './replies'
import { parameterOrigins } from './statements'

interface Bodies {
  analyze: IntegrationAnalyzeRequest
  describe: IntegrationDescribeRequest
  preview: IntegrationPreviewRequest
}

interface Results {
  analyze: IntegrationAnalysis
  describe: IntegrationDescription
  preview: IntegrationPreview
}

type Action = keyof Bodies
type Request = <A extends Action>(action: A, body: Bodies[A]) => Promise<Results[A]>

const operations: { [A in Action]: (cluster: string, input: { body: Bodies[A] }, options: Options) => Promise<Results[A]> } = {
  analyze: api.analyzeSample,
  describe: api.describeTarget,
  preview: api.previewIntegration,
}

/** Compares settings regardless of the empty values that the server omits. */
const signature = (...values: unknown[]): string => JSON.stringify(values, (_, value: unknown) => value || undefined)

const readingOf = ({ source: s }: IntegrationModel): string =>
  signature(s.request?.paging?.style, s.request?.allow_partial, s.format, s.attachments, s.records, s.delimiter, s.charset, s.sheet, s.columns, s.entries, s.entry_charset, s.no_header, s.skip, s.skip_last, s.footer, s.quote, s.byte_positions, s.record_length, JSON.stringify(s.layout), s.message_type, s.decimal, s.date_format, s.fields?.flatMap(({ path, read }) => (read ? [path, read] : [])).join())

export const originOf = ({ source: s }: IntegrationModel): string => signature(s.query, s.request, s.job?.['payload'], s.records, isDownload(s))

/** An OpenAPI document or a WSDL may describe the response. */
const lacksResponseExample = ({ response, success_when, response_example }: Partial<IntegrationTarget>): boolean => !!(response ?? success_when) && !response_example

const settingsOf = ({ connection, sql, http, soap, file, mail, example, unchanged, each, ...rest }: IntegrationTarget, part: Part): string =>
  signature(connection, sql?.schema, sql?.table, sql?.create, http?.method, http?.path, http?.operation, http?.batch?.list, soap?.operation, (file ?? mail?.attachment)?.format, (file ?? mail?.attachment)?.per, JSON.stringify((file ?? mail?.attachment)?.layout), mail?.table && (mail.table.per ?? 'run'), example, unchanged, each, part.document?.name, lacksResponseExample(rest), parameterOrigins(rest))

const choicesOf = ({ each, sql }: IntegrationTarget): string => signature(each, sql?.mode, sql?.key, sql?.scope)

const isProposed = (target: IntegrationTarget, part: Part | undefined): boolean => !target.fields?.length || part?.proposed === signature(target.fields)

/** Fetched records are reused, so that a preview does not repeat the query. An unparsed download has none. */
const sampleOf = ({ sample, analysis, model }: Draft): IntegrationSample | undefined => (sample?.fetch && model.source.format !== 'bytes' ? analysis?.records === undefined ? undefined : { records: analysis.records } : sample)

/** Adds the consent to the POST requests of lookups. */
function sampleForSteps(draft: Draft): IntegrationSample | undefined {
  const files = (draft.model.steps ?? []).flatMap(({ name: step = '', lookup }, i) => {
    const content = draft.steps[i]?.sample?.content
    return lookup?.file && content ? [{ step, content }] : []
  })
  return draft.post || files.length > 0 ? { ...sampleOf(draft), post: draft.post ?? [], files } : sampleOf(draft)
}

async function rename(request: Request, draft: Draft): Promise<Draft> {
  if (draft.renames.length === 0) return draft
  let { model } = draft
  for (const { from, to, afterGroup } of draft.renames) {
    const { model: renamed } = await request('analyze', { model, sample: {}, rename: { [from]: to } })
    model = afterGroup === undefined ? renamed : renamedAfterGroup(model, renamed, afterGroup, { from, to })
  }
  const targets = draft.targets.map((part, i) => (part.proposed === signature(draft.model.targets[i]?.fields) ? { ...part, proposed: signature(model.targets[i]?.fields) } : part))
  return { ...draft, model, targets, renames: [] }
}

async function selectRecords(request: Request, draft: Draft): Promise<Draft> {
  if (!draft.records || draft.records.error) return draft
  const { list } = draft.records
  const { model, error } = await request('analyze', { model: draft.model, sample: {}, records: list })
  if (error) return { ...draft, records: { list, error } }
  const targets = draft.targets.map((part, i) => {
    const [before, after] = [draft.model.targets[i], model.targets[i]]
    if (!before || !after || !isProposed(before, part)) return part
    return { ...part, proposed: signature(after.fields), choices: part.choices === choicesOf(before) ? choicesOf(after) : undefined }
  })
  return { ...draft, model, targets, records: undefined }
}

/** Removes what the previous sample proposed: the source's fields, and the steps that the user has not changed. */
function withoutProposals(draft: Draft): Draft {
  const isRetained = (_: unknown, i: number) => draft.steps[i]?.proposed !== signature(draft.model.steps?.[i])
  const model = put(put(draft.model, ['source', 'fields'], undefined), ['steps'], draft.model.steps?.filter(isRetained))
  return { ...draft, model, steps: draft.steps.filter(isRetained) }
}

/** Adds a part for each step that the server has inserted before the existing ones. */
function withProposedSteps(draft: Draft): Draft {
  const steps = draft.model.steps ?? []
  const inserted = steps.slice(0, steps.length - draft.steps.length).map((step) => ({ ...newPart(), proposed: signature(step) }))
  return { ...draft, steps: [...inserted, ...draft.steps] }
}

async function analyze(request: Request, draft: Draft): Promise<Draft> {
  const { model, newSample, newLayout, analysis: previous } = draft
  // The records of a download depend on how it is read.
  const readsAgain = newSample || isDownload(model.source)
  const sample = readsAgain ? draft.sample : sampleOf(draft)
  if (!sample || hasOnlyParameters(sample) || (!newSample && !newLayout && draft.reading === readingOf(model))) return draft
  // Until the user has mapped something, a new sample replaces the previous one instead of being compared with it.
  const isUnmapped = !draft.opened && model.targets.every((target, i) => isProposed(target, draft.targets[i]))
  const startsOver = isUnmapped && (!!newSample || !model.source.fields?.length)
  const sent = startsOver ? withoutProposals(draft) : draft
  const body = { model: sent.model, sample, detect: newSample, layout: newLayout, steps: startsOver }
  const found = await request('analyze', body).catch((error: unknown): IntegrationAnalysis => {
    const { status, detail } = problemOf(error)
    if (status < 400 || status >= 500) throw error
    return { model: sent.model, error: detail ?? '', questions: [], lists: [], added: [], removed: [] }
  })
  const retained = !newSample && previous && { lists: found.lines ? found.lists : previous.lists, ...(found.added.length === 0 && { added: previous.added, removed: previous.removed, renamed: previous.renamed ?? {} }) }
  return { ...withProposedSteps({ ...sent, model: found.model }), analysis: { ...found, ...retained }, newSample: false, newLayout: false, reading: readingOf(found.model), origin: readsAgain ? originOf(found.model) : draft.origin }
}

async function describeLookup(request: Request, draft: Draft, step: number): Promise<Draft> {
  const { model, definitions } = draft
  const [lookup, part] = [model.steps?.[step]?.lookup, draft.steps[step]]
  if (!lookup || !part) return draft
  const { table, file } = lookup
  const reading = file && { ...file, match: undefined, max_wait: undefined, settle: undefined, reuse: undefined, sample: draft.sample?.name, source: model.source.channel }
  const settings = table ? signature(table.connection, table.schema, table.table) : signature(lookup.query, lookup.request ?? reading, draft.analysis?.records, draft.post)
  if (part.settings === settings) return draft
  const isReady = table ? table.table : lookup.query?.sql || lookup.request?.connection || (file?.connection && file.name)
  if (!isReady) return put(draft, ['steps', step], { id: part.id, sample: part.sample, settings })
  const description = await request('describe', { model, step, definitions, sample: sampleForSteps(draft) })
  const found = description.model.steps?.[step]?.lookup
  const described = put(draft, ['model', 'steps', step, 'lookup'], { ...lookup, fields: found?.fields, table: found?.table })
  return put(described, ['steps', step], { ...part, settings, description })
}

/** Asks for the key of the step `changed` once for each set of fields, while the step has no settings. */
async function describeChanged(request: Request, draft: Draft, step: number): Promise<Draft> {
  const { model } = draft
  const [changed, part] = [model.steps?.[step]?.changed, draft.steps[step]]
  const settings = signature(model.source.fields)
  if (!changed || !part || part.settings === settings) return draft
  const asked = put(draft, ['steps', step], { ...part, settings })
  if (changed.key?.length || changed.compare?.length) return asked
  const description = await request('describe', { model, step })
  return put(asked, ['model', 'steps', step, 'changed'], description.model.steps?.[step]?.changed ?? changed)
}

async function describeTarget(request: Request, draft: Draft, index: number): Promise<Draft> {
  const [target, part] = [draft.model.targets[index], draft.targets[index]]
  if (!target || !part) return draft
  const responses = draft.model.targets.slice(0, index).map((one) => one.response && [one.response, one.response_example]).filter(Boolean)
  const upstream = signature(responses, draft.model.source.fields, draft.model.source.format, draft.model.steps?.filter((step) => !step.filter))
  const follows = isProposed(target, part)
  const isCurrent = part.settings === settingsOf(target, part) && (!follows || part.upstream === upstream)
  if (isCurrent && !part.match) return draft
  const model = follows ? put(draft.model, ['targets', index, 'fields'], undefined) : draft.model
  const description = await request('describe', { model, target: index, definitions: draft.definitions, document: part.document?.text, match: part.match })
  // Opening an integration or restoring a draft does not change it.
  const isOpening = (draft.opened ?? draft.restored ?? draft.carried) && part.settings === undefined && !follows && !part.match
  const result = isOpening || description.error ? draft.model : description.model
  const proposed = result.targets[index] ?? target
  const hasChosen = !!target.fields?.length && part.choices !== choicesOf(target)
  const unchosen = part.modeChosenEarly ? withMode(proposed, target) : proposed
  const next = hasChosen ? withChoices(proposed, follows ? target : put(target, ['each'], proposed.each)) : unchosen
  const notes = {
    settings: settingsOf(next, part), proposed: follows ? signature(next.fields) : undefined, choices: hasChosen ? undefined : choicesOf(proposed),
    modeChosenEarly: !!part.modeChosenEarly && !next.fields?.length,
  }
  const described = put({ ...draft, model: put(result, ['targets', index], next) }, ['targets', index], { ...part, ...notes, description, upstream, match: false })
  return withURL(described, next.connection, description.url)
}

/** Asks for the types of the fields whose value the user has chosen. */
async function typeChosen(request: Request, draft: Draft, index: number): Promise<Draft> {
  const chosen = draft.targets[index]?.chosen
  if (!chosen) return draft
  const { model } = await request('describe', { model: draft.model, target: index, chosen })
  return put(put(draft, ['model', 'targets', index, 'fields'], model.targets[index]?.fields), ['targets', index, 'chosen'], undefined)
}

function withChoices(proposed: IntegrationTarget, { each, sql }: IntegrationTarget): IntegrationTarget {
  return put(put(proposed, ['each'], each), ['sql'], sql && { ...sql, driver: proposed.sql?.driver })
}

/** Retains the chosen mode. The proposed key identifies a row, so it does not suit `insert` or `replace`. */
function withMode(proposed: IntegrationTarget, { sql }: IntegrationTarget): IntegrationTarget {
  if (!sql || !proposed.sql) return proposed
  const key = sql.key ?? (['upsert', 'update', 'mirror'].includes(sql.mode) ? proposed.sql.key : undefined)
  const chosen = put(put(proposed, ['sql', 'mode'], sql.mode), ['sql', 'on_empty'], sql.on_empty)
  return put(chosen, ['sql', 'key'], key)
}

/** A new connection without a URL gets the document's. Only the user may allow a private network. */
function withURL(draft: Draft, connection: string | undefined, url: string | undefined): Draft {
  const index = draft.definitions.findIndex((one) => one.name === connection && !one.spec['url'])
  return index < 0 || !url ? draft : put(draft, ['definitions', index, 'spec', 'url'], url)
}

async function preview(request: Request, draft: Draft): Promise<Draft> {
  return { ...draft, preview: await request('preview', { model: draft.model, sample: draft.analysis?.error ? undefined : sampleForSteps(draft) }), synced: draft.version }
}

type Stage = (request: Request, draft: Draft) => Promise<Draft>

/** Reads the parts only after the analysis, which can add steps. */
function* stagesOf(current: () => Draft): Generator<Stage> {
  yield* [rename, selectRecords, analyze]
  const { steps, targets } = current()
  yield* steps.map((_, i): Stage => (send, draft) => describeLookup(send, draft, i))
  yield* targets.map((_, i): Stage => (send, draft) => typeChosen(send, draft, i))
  yield* targets.map((_, i): Stage => (send, draft) => describeTarget(send, draft, i))
  yield* steps.map((_, i): Stage => (send, draft) => describeChanged(send, draft, i))
  yield (send, draft) => preview(send, withDefaults(draft))
}

/** Stores the result of each request, and stops at the user's next change. */
export async function sync(id: string, request: Request): Promise<void> {
  const start = getDraft(id)
  if (!start || start.synced === start.version) return
  let draft = start
  for (const stage of stagesOf(() => draft)) {
    const before = draft
    draft = await stage(request, before).catch((failure: unknown) => ({ ...before, failure }))
    const now = getDraft(id)
    if (now?.model !== before.model || now.version !== start.version) return
    if (draft !== before) setDraft(id, { ...draft, selected: now.selected })
    if (draft.failure) return
  }
}

/** Synchronizes a draft whenever the user pauses. */
export function useSync(cluster: string, id: string, version: number): void {
  useEffect(() => {
    const controller = new AbortController()
    const timer = setTimeout(() => void sync(id, (action, body) => operations[action](cluster, { body }, { signal: controller.signal })), version === 0 ? 0 : 250)
    return () => {
      clearTimeout(timer)
      if (getDraft(id)?.version !== version) controller.abort()
    }
  }, [cluster, id, version])
}
