// The integrations that use a definition. Their generated code names a connection, so a rename must save them again.
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, IntegrationModel, IntegrationSummary, Reference } from '../../api/types'
import { notify, problemText } from '../../shared/ui/notice'
import { t } from '../../text'

export interface Uses {
  integrations: IntegrationSummary[]
  /** The references in code that a person has written. */
  code: Reference[]
}

export function usesOf(references: readonly Reference[] = [], all: readonly IntegrationSummary[] = []): Uses {
  const inCode = references.filter((one) => one.code)
  const integrations = all.filter(({ service, edited }) => !edited && inCode.some(({ name }) => name === service))
  return { integrations, code: inCode.filter(({ name }) => !integrations.some(({ service }) => service === name)) }
}

/** Whether saving the integration again changes nothing but a connection's name. */
export const followsRename = ({ outdated, model_error: invalid }: IntegrationSummary): boolean => !outdated && !invalid

/** The source's channel is a definition, which the rename itself updates. */
export function withConnection(model: IntegrationModel, from: string, to: string): IntegrationModel {
  const changed = structuredClone(model)
  const lookups = changed.steps?.flatMap(({ lookup }) => [lookup?.table, lookup?.query, lookup?.request, lookup?.file]) ?? []
  for (const user of [changed.source.query, changed.source.request, ...lookups, ...changed.targets]) {
    if (user?.connection === from) user.connection = to
  }
  return changed
}

/** Saves each integration with a connection's new name, and reports those that it cannot save. */
export async function followRename(cluster: Cluster, integrations: readonly string[], from: string, to: string): Promise<void> {
  for (const name of integrations) {
    try {
      const { model, base } = await api.openIntegration(cluster.id, { name })
      const body = { model: withConnection(model, from, to), base, reason: t('definition.renameReason', { from, to }) }
      await api.saveIntegration(cluster.id, { body }, { headers: confirmed(cluster) })
    } catch (error) {
      notify(t('definition.renameFailed', { name, to, why: problemText(error) }), true)
    }
  }
}
