/** The network that a URL's host needs in `allow`, if it is loopback or a private IPv4 address. */
export function privateNetwork(url: string): string {
  const host = /^https?:\/\/(?:[^/@]*@)?(\[[^\]]*\]|[^/:?#]*)/i.exec(url.trim())?.[1]?.toLowerCase() ?? ''
  if (host === 'localhost') return '127.0.0.1, ::1'
  if (host === '[::1]') return '::1'
  return /^(127\.\d+|10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+$/.test(host) ? host : ''
}

/** A spec with further allowed addresses. It is undefined if a variable supplies the list, which must not be replaced. */
export function withAllowed(spec: Readonly<Record<string, unknown>>, addresses: readonly string[]): Record<string, unknown> | undefined {
  const allow: unknown = spec.allow ?? []
  return Array.isArray(allow) ? { ...spec, allow: [...new Set<unknown>([...(allow as unknown[]), ...addresses])] } : undefined
}
