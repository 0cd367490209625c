import { getAt } from '../../api/pointer'
import type { Kind } from '../../api/types'

/** The settings that new HTTP connections get instead of the defaults, if all members of the cluster support them. */
export function recommended(kinds: readonly Kind[] | undefined): { wait_throttled?: true } {
  const schema = kinds?.find((kind) => kind.name === 'outgoing')?.schema
  const field = getAt(schema, ['properties', 'wait_throttled'])
  return field === undefined || getAt(schema, ['x-unsupported', 'wait_throttled']) === true ? {} : { wait_throttled: true }
}
