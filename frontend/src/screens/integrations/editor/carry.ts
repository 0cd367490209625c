// Has the server carry a draft onto the version that is saved now.
import * as api from '../../../api/operations'
import type { IntegrationAnswers, IntegrationConflict, IntegrationRebased } from '../../../api/types'
import { type Draft, editDraft, getDraft, newPart, type Part } from './draft'

/** A part retains its uploads. It is described again, as after opening. */
function partsFor(named: readonly { name?: string | undefined }[], before: readonly { name?: string | undefined }[], parts: readonly Part[]): Part[] {
  return named.map(({ name }) => {
    const part = name ? parts[before.findIndex((one) => one.name === name)] : undefined
    return part ? { id: part.id, document: part.document, sample: part.sample } : newPart()
  })
}

function carried(draft: Draft, { model, opened, definitions = [] }: IntegrationRebased): Draft {
  const { steps = [], targets } = model
  const added = definitions.filter((one) => !draft.definitions.some(({ kind, name }) => kind === one.kind && name === one.name))
  return {
    ...draft, model: { ...model, steps }, opened, definitions: [...draft.definitions, ...added], keysChosen: true, lacksOriginal: false, carried: true,
    steps: partsFor(steps, draft.model.steps ?? [], draft.steps), targets: partsFor(targets, draft.model.targets, draft.targets),
  }
}

/** Changes the draft only if every conflict has an answer. Otherwise it returns the conflicts. */
export async function carry(cluster: string, id: string, answers: IntegrationAnswers = {}): Promise<IntegrationConflict[]> {
  const draft = getDraft(id)
  if (!draft?.opened) return []
  const original = draft.lacksOriginal ? undefined : draft.opened.model
  const rebased = await api.rebaseDraft(cluster, { body: { model: draft.model, original, answers } })
  const now = getDraft(id)
  if (now?.model !== draft.model) return carry(cluster, id, answers)
  if (rebased.opened?.base === draft.opened.base) return []
  if (rebased.conflicts.some((one) => !one.answer)) return rebased.conflicts
  editDraft(id, () => carried(now, rebased))
  return []
}
