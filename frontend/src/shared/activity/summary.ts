// One-line descriptions of channels and connections.
import { getAt } from '../../api/pointer'
import { choiceLabel, transportLabel } from '../form/choices'

function reader(spec: unknown) {
  return (...path: string[]): string => [getAt(spec, path) ?? []].flat().map(String).join(', ')
}

const joined = (separator: string, ...parts: string[]) => parts.filter(Boolean).join(separator)

/** Where a channel's messages come from, such as "POST /orders" or "Files: inbox *.csv". */
export function sourceOf(spec: unknown): string {
  const at = reader(spec)
  const transport = at('transport') || 'http'
  if (transport === 'http') return `${isMcp(spec) ? 'MCP' : at('method') || 'GET'} ${at('path')}`
  const detail = ['pattern', 'name', 'queue', 'topics', 'table', 'folder'].map((field) => at(transport, field)).find(Boolean) ?? ''
  return joined(': ', transportLabel(transport), joined(' ', at('connection'), detail))
}

export const isMcp = (spec: unknown): boolean => getAt(spec, ['body']) === 'mcp'

/** The services that a channel or job calls: its own, or those of an MCP channel's tools. */
export function servicesOf(spec: unknown): string[] {
  const tools = getAt(spec, ['mcp', 'tools'])
  const callers: unknown[] = isMcp(spec) && Array.isArray(tools) ? tools : [spec]
  return callers.map((one) => getAt(one, ['service'])).filter((name) => typeof name === 'string')
}

/** What a connection leads to. A URL loses its query, which can hold credentials. */
export function targetOf(spec: unknown): string {
  const at = reader(spec)
  const type = at('type') || 'http'
  const server = joined(':', at('host'), at('port'))
  if (at('url')) return at('url').replace(/\?.*/s, '')
  if (at(type, 'serial', 'device')) return joined(': ', at(type, 'serial', 'node'), at(type, 'serial', 'device'))
  if (type === 'folder') return at('folder', 'root') || '.'
  if (type === 'sql') return `${choiceLabel('outgoing.driver', at('driver') || 'postgres')}: ${joined('/', server, at('database'))}`
  return joined('/', server || at(type, 'brokers'), at(type, 'bucket'), (at(type, 'folder') || at(type, 'prefix')).replace(/^\//, ''))
}

/** The security definitions of an HTTP channel; undefined for other transports. */
export function securityOf(spec: unknown): string[] | undefined {
  const names = getAt(spec, ['security'])
  if ((getAt(spec, ['transport']) ?? 'http') !== 'http') return undefined
  return Array.isArray(names) ? names.map(String) : []
}
