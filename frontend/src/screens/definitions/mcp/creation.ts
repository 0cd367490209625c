import { getAt } from '../../../api/pointer'
import type { Kind } from '../../../api/types'
import { href } from '../../../shared/router/router'

/** Whether the kind is a channel, and every member of the cluster can serve MCP. */
export const offersMcp = ({ name, schema }: Pick<Kind, 'name' | 'schema'>): boolean =>
  name === 'channel' && getAt(schema, ['properties', 'mcp']) !== undefined && getAt(schema, ['x-unsupported', 'mcp']) !== true

export const newMcpChannelAt = (cluster: string): string =>
  href(['c', cluster, 'new', 'channel'], { preset: JSON.stringify({ spec: { method: 'POST', path: '/mcp', body: 'mcp' } }) })
