// The configuration of an MCP client. It has a placeholder unless it is given an API key.
import type { SecuritySpec } from '../../../shared/activity/curl'
import { credentialHeader } from '../../../shared/send/message'

export function placeholderOf({ type = 'basic' }: SecuritySpec): string {
  if (type === 'basic') return 'BASE64_OF_USERNAME:PASSWORD'
  return type === 'jwt' ? 'YOUR_TOKEN' : 'YOUR_API_KEY'
}

function headersOf(security: SecuritySpec, key = placeholderOf(security)): Record<string, string> {
  return (security.type ?? 'basic') === 'basic' ? { Authorization: `Basic ${key}` } : credentialHeader(security, key)
}

export function clientConfiguration(channel: string, url: string, security: SecuritySpec | undefined, key?: string): string {
  const name = channel.replace(/[^\w-]/g, '-') // clients prefix the names of tools with it
  return JSON.stringify({ mcpServers: { [name]: { type: 'http', url, ...(security && { headers: headersOf(security, key) }) } } }, null, 2)
}

export const isLoopback = (url: string): boolean => /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname)
