import type { IntegrationField, IntegrationTarget } from '../../../api/types'

/** Whether a field chooses what empty text becomes. A row has a cell in any case. */
export function offersOnEmpty({ sql, file, mail }: IntegrationTarget, field: IntegrationField): boolean {
  const isRow = sql !== undefined || mail?.table !== undefined || ['csv', 'xlsx'].includes((file ?? mail?.attachment)?.format ?? '')
  return field.on_empty !== undefined || (!isRow && !field.required && !field.retain)
}

/** The default comes first. The parameters and headers of a request have no null. */
export const emptyChoices = ({ http }: IntegrationTarget, { to }: IntegrationField): string[] =>
  (http && !to.startsWith('json') ? ['omit', 'text'] : ['omit', 'null', 'text'])
