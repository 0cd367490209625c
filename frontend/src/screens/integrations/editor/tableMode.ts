import type { IntegrationTarget } from '../../../api/types'

/** Whether a mode asks what an empty value does. A mirror always stores it, because its table equals the input. */
export const asksForEmpty = (mode: string | undefined): boolean => mode === 'upsert' || mode === 'update'

/** Returns a table target in another mode, without the settings that only its former mode has. */
export function inMode(target: IntegrationTarget, mode: string, proposedKey: string[] | undefined): IntegrationTarget {
  const { sql, fields } = target
  if (!sql) return target
  const key = mode === 'insert' ? undefined : sql.key ?? (mode === 'replace' ? undefined : proposedKey)
  return {
    ...target,
    sql: { ...sql, mode, key, on_empty: asksForEmpty(mode) ? sql.on_empty : undefined, max_removed: mode === 'mirror' ? sql.max_removed : undefined },
    fields: mode === 'mirror' ? fields?.map((field) => ({ ...field, retain: undefined })) : fields,
  }
}
