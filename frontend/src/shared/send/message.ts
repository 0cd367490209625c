// The parts of a message that the send dialog collects.
import { base64Of } from '../../api/base64'
import type { OpenedFile } from '../../api/files'
import type { Cluster } from '../../api/types'
import type { ChannelSpec, SecuritySpec } from '../activity/curl'

export const maxMessage = 10 << 20

/** A file or a sample. Its bytes are sent unchanged. */
export interface Attachment {
  name: string
  size: number
  type?: string | undefined
  /** It must not make an integration remove rows. */
  sample?: boolean
  base64: () => Promise<string>
}

export const ofFile = (file: OpenedFile): Attachment =>
  ({ name: file.name, size: file.size, base64: async () => base64Of(new Uint8Array(await (await file.content()).arrayBuffer())) })

export const ofBase64 = (name: string, content: string, type?: string): Attachment =>
  ({ name, type, size: atob(content).length, base64: () => Promise.resolve(content) })

/** A file name that matches the first of a channel's patterns. */
export function sampleName(pattern = '*'): string {
  const [first = ''] = pattern.replace(/\{([^,}]*)[^}]*\}|\[(.)[^\]]*\]/g, '$1$2').split(',')
  return first.trim().replaceAll('*', 'sample').replaceAll('?', '1')
}

export const encoded = (text: string): string => base64Of(new TextEncoder().encode(text))
export const decoded = (base64: string): string => new TextDecoder().decode(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0)))

const types: Readonly<Record<string, string>> = { csv: 'text/csv', json: 'application/json', jsonl: 'application/x-ndjson', txt: 'text/plain', xml: 'application/xml' }

/** The media type of an attachment, if it is known. */
export const typeOf = ({ name, type }: Attachment): string | undefined => type ?? Object.entries(types).find(([extension]) => name.toLowerCase().endsWith('.' + extension))?.[1]

/** An MCP channel accepts calls of its tools instead. */
export const acceptsSend = ({ transport = 'http', upgrade, enabled, body }: ChannelSpec): boolean =>
  ['http', 'file', 'topic'].includes(transport) && upgrade !== 'websocket' && body !== 'mcp' && enabled !== false

export const isProduction = (cluster: Cluster): boolean => cluster.protected || /^(prod|live)/i.test(cluster.environment ?? '')

/** The types of security whose credential can be typed. */
export const isTyped = ({ type = 'basic' }: SecuritySpec): boolean => ['basic', 'apikey', 'jwt'].includes(type)

export function credentialHeader(security: SecuritySpec | undefined, secret: string): Record<string, string> {
  if (!security || secret === '') return {}
  const { type = 'basic', username = '', header = 'X-API-Key', prefix = '' } = security
  if (type === 'apikey') return { [header]: `${prefix.trim()} ${secret}`.trim() }
  return { Authorization: type === 'basic' ? `Basic ${encoded(`${username}:${secret}`)}` : `Bearer ${secret}` }
}
