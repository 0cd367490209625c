// The channel is part of an integration's version, so enabling its samples would make saving a draft a conflict.
import * as api from '../../../api/operations'
import { getAt } from '../../../api/pointer'
import type { IntegrationModel } from '../../../api/types'
import { type EnableSamples, enableSamples, samplesPath } from '../../../shared/rehearsal/samples'
import { same } from '../../../shared/values/diff'
import { editDraft, getDraft, put, restoreDraft, setDraft } from './draft'

const path = ['source', 'channel', ...samplesPath]

const withSamples = (model: IntegrationModel, samples: unknown): IntegrationModel => (model.source.channel && samples !== undefined ? put(model, path, samples) : model)

/** Also adds the setting to the draft with this ID. If the integration has changed in any other way, saving still reports the conflict. */
export const enableSamplesOf = (name: string, id: string): EnableSamples => async (cluster, channel) => {
  const before = await api.openIntegration(cluster, { name })
  await enableSamples(cluster, channel)
  restoreDraft(id, before)
  if (getDraft(id)?.opened?.base !== before.base) return
  const after = await api.openIntegration(cluster, { name })
  const samples = getAt(after.model, path)
  if (!same(withSamples(before.model, samples), after.model) || !same(before.edited, after.edited)) return
  const draft = getDraft(id)
  if (!draft) return
  const next = { ...draft, opened: after, model: withSamples(draft.model, samples) }
  if (draft.version > 0) editDraft(id, () => next)
  else setDraft(id, next) // it has no unsaved changes, and gains none
}
