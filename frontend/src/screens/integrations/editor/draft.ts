// The state of the editor. Only its memory has samples and secrets; see stored.ts.
import { useSyncExternalStore } from 'react'
import { getAt, type Path } from '../../../api/pointer'
import type {
  IntegrationAnalysis, IntegrationDescription, IntegrationModel, IntegrationNewDefinition, IntegrationOpened, IntegrationPreview, IntegrationSample,
} from '../../../api/types'
import { setUnsaved } from '../../../shared/ui/unsaved'
import { forgetStored, readStored, storeDraft } from './stored'

export type List = 'steps' | 'targets'

/** What the editor knows about a step or target in addition to the model. */
export interface Part {
  id: string
  /** An OpenAPI document. */
  document?: { name: string; text: string } | undefined
  /** A sample of a lookup's file. */
  sample?: IntegrationSample | undefined
  description?: IntegrationDescription
  /** Its settings, and the parts before it, when it was last described. */
  settings?: string
  upstream?: string
  /** The step or the mapping as it was proposed. Until the user changes it, it follows the sample. */
  proposed?: string | undefined
  /** The list, mode and key as they were proposed. */
  choices?: string | undefined
  /** The user has chosen the mode before any fields were proposed. */
  modeChosenEarly?: boolean
  /** The fields that were proposed for its file name. */
  namePart?: string
  /** Asks for the current fields, and for proposals for those that are not mapped. */
  match?: boolean
  /** The fields whose value the user has chosen since the last request. */
  chosen?: string[] | undefined
}

export interface Draft {
  model: IntegrationModel
  /** Created together with the integration. An API key gets its value only when it is saved. */
  definitions: IntegrationNewDefinition[]
  opened?: IntegrationOpened | undefined
  steps: Part[]
  targets: Part[]
  /** source, general or the ID of a part. */
  selected: string
  sample?: IntegrationSample | undefined
  /** The lookups with a body that previews may send, each as its connection and path. */
  post?: string[]
  /** The sample has not been analyzed yet. */
  newSample?: boolean
  /** The user has asked for a layout from the sample. */
  newLayout?: boolean
  analysis?: IntegrationAnalysis | undefined
  /** The reading settings of the analysis. */
  reading?: string
  /** The query or request from which the sample was fetched. */
  origin?: string | undefined
  /** The user has changed the business keys. */
  keysChosen?: boolean
  /** The list of records that the user has chosen, until the paths are adapted to it; with `error` if they cannot be. */
  records?: { list: string; error?: string } | undefined
  /** Paths to replace throughout the model, or only after the step with the index `afterGroup`. */
  renames: { from: string; to: string; afterGroup?: number }[]
  preview?: IntegrationPreview | undefined
  /** Counts the user's changes; the preview is current if `synced` equals it. */
  version: number
  synced?: number
  failure?: unknown
  /** When the draft was stored, if it was restored. */
  restored?: string
  /** The version on which it is based is unknown, so the model in `opened` is a later one. */
  lacksOriginal?: boolean
  /** It was merged with a later version, or has outlived its integration. */
  carried?: boolean
}

let parts = 0
export const newPart = (): Part => ({ id: `part-${++parts}` })

export function newDraft(model: IntegrationModel, definitions: IntegrationNewDefinition[], opened?: IntegrationOpened): Draft {
  const [steps, targets] = [model.steps ?? [], model.targets ?? []]
  return { model: { ...model, steps, targets }, definitions, opened, steps: steps.map(newPart), targets: targets.map(newPart), selected: 'source', renames: [], version: 0 }
}

/** Like setAt, but retains empty objects, which identify the kind of a step or target. */
export function put<T>(value: T, [head, ...rest]: Path, next: unknown): T {
  if (head === undefined) return next as T
  const inner = put(getAt(value, [head]), rest, next)
  if (Array.isArray(value) || typeof head === 'number') return ((value ?? []) as unknown[]).toSpliced(Number(head), 1, ...(inner === undefined ? [] : [inner])) as T
  return Object.fromEntries(Object.entries({ ...value, [head]: inner }).filter(([, one]) => one !== undefined)) as T
}

export const moved = <T>(list: readonly T[], from: number, to: number): T[] => list.toSpliced(from, 1).toSpliced(to, 0, ...list.slice(from, from + 1))

/** The name, or the name with the lowest number that is not in use. */
export function freeName(name: string, isUsed: (name: string) => boolean, separator = '-'): string {
  let free = name
  for (let i = 2; isUsed(free); i++) free = `${name}${separator}${i}`
  return free
}

const drafts = new Map<string, Draft>()
const listeners = new Set<() => void>()

export const getDraft = (id: string): Draft | undefined => drafts.get(id)

export function setDraft(id: string, draft: Draft | undefined): void {
  if (draft) drafts.set(id, draft)
  else drafts.delete(id)
  if (draft && draft.version > 0) {
    setUnsaved(id, !storeDraft(id, draft))
  } else {
    forgetStored(id)
    setUnsaved(id, false)
  }
  for (const listener of listeners) listener()
}

/** Loads a stored draft, unless one is being edited. `opened` is the saved integration that it changes. */
export function restoreDraft(id: string, opened?: IntegrationOpened): void {
  const stored = drafts.get(id)?.version ? undefined : readStored(id, opened)
  if (!stored) return
  const { model, ...rest } = stored
  drafts.set(id, { ...newDraft(model, []), ...rest, version: 1 })
}

/** Applies a change by the user, which outdates the preview. */
export function editDraft(id: string, change: (draft: Draft) => Draft): void {
  const draft = drafts.get(id)
  if (draft) setDraft(id, { ...change(draft), version: draft.version + 1, failure: undefined })
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

export const useDraft = (id: string): Draft | undefined => useSyncExternalStore(subscribe, () => drafts.get(id))
