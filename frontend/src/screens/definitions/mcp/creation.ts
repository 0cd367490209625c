import { href } from '../../../shared/router/router'

export const newMcpChannelAt = (cluster: string): string =>
  href(['c', cluster, 'new', 'channel'], { preset: JSON.stringify({ spec: { method: 'POST', path: '/mcp', body: 'mcp' } }) })
