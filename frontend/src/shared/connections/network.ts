/** The network that a URL's host needs in `allow`, if it is loopback or a private IPv4 address. */
export function privateNetwork(url: string): string {
  const host = /^https?:\/\/(?:[^/@]*@)?(\[[^\]]*\]|[^/:?#]*)/i.exec(url.trim())?.[1]?.toLowerCase() ?? ''
  if (host === 'localhost') return '127.0.0.1, ::1'
  if (host === '[::1]') return '::1'
  return /^(127\.\d+|10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+$/.test(host) ? host : ''
}
