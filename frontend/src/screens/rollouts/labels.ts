// Names what a promotion changes, in the same words on each of its pages.
import type { Kind } from '../../api/types'
import { fieldsIn, pathTitle } from '../../shared/form/titles'
import { useIntegrationsOf } from '../../shared/promotion/integrations'
import { labelOfID } from '../../shared/ui/kinds'
import { t } from '../../text'
import type { Plan } from './review/plans'

/** The label of a field in its form, such as "TLS › Mode" for tls.mode. */
export const fieldTitle = (kinds: readonly Kind[] | undefined, kind: string, field: string): string => pathTitle(fieldsIn(kinds, kind), field.split('.'))

/** The label of KIND/NAME or KIND/NAME/FIELD. `integrations` are the packages that are integrations. */
export function itemLabel(id: string, kinds: readonly Kind[] | undefined, integrations: readonly string[] = []): string {
  const [kind = '', name, ...field] = id.split('/')
  if (name === undefined) return id
  const label = kind === 'package' && integrations.includes(name) ? t('parts.integration', { name }) : labelOfID(`${kind}/${name}`)
  return field.length > 0 ? `${label} › ${fieldTitle(kinds, kind, field.join('/'))}` : label
}

/** A plan describes only the packages that it deploys, so the target identifies an integration that is deleted. */
export function usePlannedIntegrations(cluster: string, { packages }: Plan, enabled: boolean): string[] {
  const existing = useIntegrationsOf(cluster, enabled).data ?? []
  return [...existing.map((one) => one.name), ...packages?.filter((one) => one.integration).map((one) => one.package) ?? []]
}
