// The curl command that calls an HTTP channel.
import { shown, writeJSON } from '../../api/json'
import { isObject } from '../../api/pointer'
import { onWindows, quote, withVariable } from '../ui/command'
import { exampleOf, file } from './example'

/** The stored spec of a channel; an absent field has its default. */
export interface ChannelSpec {
  transport?: string
  enabled?: boolean
  method?: string
  path?: string
  service?: string
  connection?: string
  security?: string[]
  body?: string
  params?: string
  multipart?: boolean
  upgrade?: string
  xml?: { namespaces?: Record<string, string> }
}

export interface SecuritySpec {
  type?: string
  enabled?: boolean
  username?: string
  header?: string
  prefix?: string
}

/** A flag and its value, which can end with a shell variable that the user sets. */
type Option = readonly [flag: string, value: string, variable?: string]

function line([flag, value, variable]: Option): string {
  return `${flag} ${variable === undefined ? quote(value) : withVariable(value, variable)}`
}

const text = (value: unknown): string => (typeof value === 'object' ? writeJSON(value) : shown(value))
/** A list becomes one pair per item. */
const pairsOf = (value: unknown): [string, unknown][] => Object.entries(isObject(value) ? value : {}).flatMap(([name, one]) => [one].flat().map((item): [string, unknown] => [name, item]))
const encoded = (value: unknown): string => pairsOf(value).map(([name, one]) => `${encodeURIComponent(name)}=${encodeURIComponent(text(one))}`).join('&')

interface Curl {
  command: string
  /** Shell variables that stand for credentials and files. */
  variables: string[]
  /** The body is a placeholder, because the service does not describe its input. */
  incomplete: boolean
}

const bodyFile: Option = ['--data-binary', '@', 'FILE']

/** Resolves `params: auto`, as the node does, given all of the channel's security definitions. */
export function withParams(channel: ChannelSpec, security: readonly (SecuritySpec | undefined)[]): ChannelSpec {
  const isSigned = (channel.params ?? 'auto') === 'auto' && security.some((one) => one?.type === 'hmac')
  return isSigned ? { ...channel, params: 'separate' } : channel
}

/** `input` is the JSON Schema of the service's input. */
function exampleRequest(channel: ChannelSpec, input: unknown) {
  const { method: declared = 'GET', body = 'auto' } = channel
  const example = exampleOf(input)
  const merges = channel.params !== 'separate' && ['auto', 'json', 'xml', 'form', 'none'].includes(body) && isObject(example)
  const { path, rest } = fillPath(channel.path ?? '/', example, merges)
  const method = declared === 'ANY' ? (body === 'none' ? 'GET' : 'POST') : declared
  const bodiless = body === 'none' || (['GET', 'DELETE'].includes(method) && (example === undefined || (merges && !pairsOf(rest).some(([, one]) => isObject(one)))))
  const query = bodiless && merges ? encoded(rest) : ''
  return { example, method, bodiless, path: path + (query && '?' + query), body: bodiless ? [] : content(channel, rest) }
}

/** The request that the curl command sends. `text` is empty if the body must be a file. */
export function requestOf(channel: ChannelSpec, input: unknown): { method: string; path: string; hasBody: boolean; type: string; text: string } {
  const { method, path, bodiless, body } = exampleRequest(channel, input)
  const valueOf = (flag: string) => body.find((one) => one[0] === flag)?.[1] ?? ''
  return { method, path, hasBody: !bodiless, type: valueOf('-H').replace('Content-Type: ', ''), text: valueOf('--data-raw') }
}

/** With `fromFile`, the body is a file instead of an example. */
export function curlOf(base: string, channel: ChannelSpec, input: unknown, security?: SecuritySpec, fromFile = false): Curl {
  const { example, method, path, bodiless, body } = exampleRequest(channel, input)
  const first = [onWindows() ? 'curl.exe' : 'curl', ...(method === 'GET' && bodiless ? [] : ['-X', method]), base + path]
  const options = [...credentials(security), ...body].map((one) => (fromFile && one[0] === '--data-raw' ? bodyFile : one))
  return {
    command: [first.map(quote).join(' '), ...options.map(line)].join(onWindows() ? ' ' : ' \\\n  '),
    variables: [...new Set(options.flatMap(([, , variable]) => variable ?? []))],
    incomplete: example === undefined && options.some(([flag]) => flag === '--data-raw'),
  }
}

/** Fills the path parameters. `rest` is the part of the input that they do not provide. */
function fillPath(pattern: string, example: unknown, merges: boolean): { path: string; rest: unknown } {
  const values = new Map(Object.entries(isObject(example) ? example : {}))
  const segments = pattern.split('/').map((segment) => {
    const name = /^\{(\w+)(?:\.\.\.)?\}$/.exec(segment)?.[1]
    if (name === undefined) return encodeURI(segment).replace(/%25([\dA-Fa-f]{2})/g, '%$1')
    const value = values.get(name) ?? 1
    values.delete(name)
    return encodeURIComponent(text(value))
  })
  return { path: segments.join('/'), rest: merges ? Object.fromEntries(values) : example }
}

function credentials(security: SecuritySpec | undefined): Option[] {
  switch (security && (security.type ?? 'basic')) {
    case 'basic': return [['-u', `${security?.username ?? ''}:`, 'PASSWORD']]
    case 'apikey': return [['-H', `${security?.header ?? 'X-API-Key'}: ${`${security?.prefix?.trim() ?? ''} `.trimStart()}`, 'API_KEY']]
    case 'jwt': return [['-H', 'Authorization: Bearer ', 'TOKEN']]
    case 'certificate': return [['--cert', '', 'CERT_FILE'], ['--key', '', 'KEY_FILE']]
    default: return []
  }
}

const fileTypes: Readonly<Record<string, string>> = {
  soap: 'text/xml', xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet', binary: 'application/octet-stream', blob: 'application/octet-stream',
}

function content({ body = 'auto', multipart, xml }: ChannelSpec, value: unknown): Option[] {
  const raw = (type: string, data: string): Option[] => [['-H', `Content-Type: ${type}`], ['--data-raw', data]]
  const fileType = fileTypes[body]
  if (fileType) return [['-H', `Content-Type: ${fileType}`], bodyFile]
  if (multipart && pairsOf(value).some(([, one]) => one === file)) {
    return pairsOf(value).map(([name, one]) => (one === file ? ['-F', `${name}=@`, 'FILE'] : ['--form-string', `${name}=${text(one)}`]))
  }
  const rows: unknown[] = [value ?? {}].flat()
  switch (body) {
    case 'form': return raw('application/x-www-form-urlencoded', encoded(value))
    case 'xml': return raw('application/xml', xmlOf(withNamespaces(pairsOf(value).length === 1 ? value : { request: value }, xml?.namespaces)))
    case 'csv': return raw('text/csv', csvOf(rows))
    case 'jsonl': return raw('application/x-ndjson', rows.map((row) => writeJSON(row)).join('\n'))
    case 'text': case 'lines': return raw('text/plain', rows.map((row) => (isObject(row) ? 'text' : text(row))).join('\n'))
    default: return raw('application/json', writeJSON(value ?? {}))
  }
}

const escapedXML = (value: unknown): string => text(value ?? '').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')

/** Declares the namespaces of a channel on the root element. The prefix _ is the default namespace. */
function withNamespaces(document: unknown, namespaces: Record<string, string> = {}): unknown {
  const declared = Object.fromEntries(Object.entries(namespaces).map(([prefix, name]) => [prefix === '_' ? '@xmlns' : `@xmlns:${prefix}`, name]))
  return Object.fromEntries(pairsOf(document).map(([name, root]) => [name, { ...declared, ...(isObject(root) ? root : { '#text': root }) }]))
}

/** The inverse of a channel's XML decoding: `@name` is an attribute and `#text` the text. */
function xmlOf(value: unknown, inScope: readonly string[] = []): string {
  if (!isObject(value)) return escapedXML(value)
  return pairsOf(value).filter(([name]) => !name.startsWith('@')).map(([name, one]) => (name === '#text' ? escapedXML(one) : elementOf(name, one, inScope))).join('')
}

/** A prefix that is not declared gets a placeholder. `inScope` has the attribute names of the ancestors. */
function elementOf(name: string, value: unknown, inScope: readonly string[]): string {
  const attributes = new Map(pairsOf(value).filter(([key]) => key.startsWith('@')).map(([key, one]) => [key.slice(1), one]))
  for (const used of [name, ...attributes.keys()]) {
    const prefix = /^(?!xml(?:ns)?:)([^:]+):/.exec(used)?.[1]
    if (prefix !== undefined && ![...inScope, ...attributes.keys()].includes(`xmlns:${prefix}`)) attributes.set(`xmlns:${prefix}`, `urn:example:${prefix}`)
  }
  return `<${name}${[...attributes].map(([key, one]) => ` ${key}="${escapedXML(one)}"`).join('')}>${xmlOf(value, [...inScope, ...attributes.keys()])}</${name}>`
}

function csvOf(rows: readonly unknown[]): string {
  const records = rows.map((row) => (isObject(row) && Object.keys(row).length > 0 ? row : { name: 'text' }))
  const record = (cells: unknown[]) => cells.map(text).map((cell) => (/[",\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(',')
  return [record(Object.keys(records[0] ?? {})), ...records.map((row) => record(Object.values(row)))].join('\n')
}
