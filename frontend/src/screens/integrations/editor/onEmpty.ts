import type { IntegrationField, IntegrationTarget } from '../../../api/types'

export const writesRows = ({ sql, statement, file, mail }: IntegrationTarget): boolean =>
  (sql ?? statement) !== undefined || mail?.table !== undefined || ['csv', 'xlsx', 'fixed', 'bytes'].includes((file ?? mail?.attachment)?.format ?? '')

/** Whether a field chooses what empty text becomes. A row has a cell in any case. */
export const offersOnEmpty = (target: IntegrationTarget, field: IntegrationField): boolean =>
  field.on_empty !== undefined || (!writesRows(target) && !field.required && !field.retain)

/** Whether the field of a document can be omitted instead of being null, which requires that empty text is omitted too. */
export const offersOmitNull = (target: IntegrationTarget, field: IntegrationField): boolean =>
  !writesRows(target) && (field.retain === true || (!field.required && (field.on_empty ?? 'omit') === 'omit' && emptyChoices(target, field).includes('null')))

/** The default comes first. The parameters and headers of a request have no null. */
export const emptyChoices = ({ http, reply }: IntegrationTarget, { to }: IntegrationField): string[] =>
  ((http && !to.startsWith('json')) || (reply && /^(headers|text)/.test(to)) ? ['omit', 'text'] : ['omit', 'null', 'text'])
