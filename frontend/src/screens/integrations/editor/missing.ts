// Decides which of the fields that a sample lacks still need the user's attention.
import type { IntegrationModel } from '../../../api/types'
import type { Draft } from './draft'

/** Whether a value reads a field. The names of a target's columns do not count. */
function reads(value: unknown, path: string, setting = ''): boolean {
  if (Array.isArray(value)) return value.some((one) => reads(one, path))
  if (typeof value === 'object' && value !== null) return Object.entries(value).some(([key, inner]) => !(setting === 'sql' && key === 'key') && reads(inner, path, key))
  if (typeof value !== 'string' || setting === 'to') return false
  if (setting === 'expression' || value.includes('{')) return value.includes(path) // code, or a template
  return value === path || value.startsWith(`${path}.`) || value.startsWith(`${path}[`)
}

const uses = ({ steps, keys = {}, targets }: IntegrationModel, path: string): boolean => reads([steps, Object.values(keys), targets], path)

/** A saved integration also lists the fields that it has never used. A field is resolved once its last use is gone. */
export function missingFields({ analysis, opened, model }: Pick<Draft, 'analysis' | 'opened' | 'model'>): string[] {
  return (analysis?.removed ?? []).filter((path) => uses(model, path) || (opened !== undefined && !uses(opened.model, path)))
}
