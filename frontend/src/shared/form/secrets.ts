// Where secrets stand in a value, and the value without what is in clear there. A value can
// be typed as text, so it may have another shape than its fields.
import { getAt, isObject, parsePointer, setAt } from '../../api/pointer'
import { isSecretRef } from '../values/diff'
import type { Field } from './model'

type Place = (string | number)[]

/** The schemes of references to secrets that are stored on the nodes. */
export const schemes = ['env', 'file', 'cred'] as const

/** Plain text, a reference or nothing. */
type Secret = string | { ref: string } | undefined

/** How a secret is represented in a spec. */
export interface Encoding {
  read: (value: unknown) => Secret
  write: (secret: Secret) => unknown
}

/** In a secret field, every string is plain text, whatever it starts with. */
export const fieldEncoding: Encoding = {
  read: (value) => (value === undefined || isSecretRef(value) ? value : typeof value === 'string' ? value : JSON.stringify(value)),
  write: (secret) => secret,
}

/** In a map such as headers, references are strings too, and `secret:` marks a credential whose name does not identify it. */
function entryEncoding(mark: string): Encoding {
  return {
    read: (value) => {
      if (value === undefined) return undefined
      const text = (typeof value === 'string' ? value : JSON.stringify(value)).replace(/^secret:/, '')
      return /^(sealed|env|file|cred):./.test(text) ? { ref: text } : text
    },
    write: (secret) => mark + (typeof secret === 'object' ? secret.ref : secret ?? ''),
  }
}

/** The encoding of a map's entry if it is a credential by its name or by its mark. */
export function credentialEncoding({ secretNames }: Field, name: string, value: unknown): Encoding | undefined {
  if (secretNames?.test(name.toLowerCase())) return entryEncoding('')
  return secretNames && typeof value === 'string' && /^(secret|sealed):/.test(value) ? entryEncoding('secret:') : undefined
}

/** The value of an Authorization header is a credential under any name. */
export const isAuthorization = (value: unknown): boolean => /^(bearer|basic|digest) +\S{8}/i.test(String(value))

/** A private key, or a URL with a password or a credential in its query. Users paste these into ordinary fields. */
const embedded = /PRIVATE KEY-----|:\/\/[^\s/:@]*:[^\s/@]+@|:\/\/[^\s?]*\?(?:[^\s&]*&)*[\w.-]*(?:auth|token|secret|pass|pwd|session|credential|sig|key|sas|jwt|code|appid)[\w.-]*=[^\s&]/i

export const embedsSecret = (value: unknown): boolean => typeof value === 'string' && embedded.test(value)

/** Places of every secret in a spec; a value of a wrong shape that may hold one counts as a whole. */
export const secretPaths = (fields: readonly Field[], spec: unknown): Place[] => secretsIn(fields, spec, []).map((one) => one.at)

interface Found {
  at: Place
  secret: Secret
  encoding: Encoding
}

/** Every secret in a spec, with the encoding of its place. */
export const secretsOfSpec = (fields: readonly Field[], spec: unknown): Found[] => secretsIn(fields, spec, [])

function secretsIn(fields: readonly Field[], spec: unknown, at: Place): Found[] {
  if (!isObject(spec)) return []
  return fields.flatMap((field) => secretsOf(field, spec[field.name], [...at, field.name]))
}

function secretsOf(field: Field, value: unknown, at: Place): Found[] {
  if (value === undefined || !holdsSecret(field)) return []
  if (field.fields && isObject(value)) return secretsIn(field.fields, value, at)
  const { item, secretNames } = field
  if (secretNames && isObject(value)) {
    return Object.entries(value).flatMap(([name, text]) => {
      const encoding = credentialEncoding(field, name, text) ?? (isAuthorization(text) ? fieldEncoding : undefined)
      return encoding ? [{ at: [...at, name], secret: encoding.read(text), encoding }] : []
    })
  }
  if (item && Array.isArray(value)) return value.flatMap((one, i) => secretsOf(item, one, [...at, i]))
  return [{ at, secret: fieldEncoding.read(value), encoding: fieldEncoding }]
}

const holdsSecret = (field: Field): boolean => field.type === 'secret' || field.secretNames !== undefined || (field.fields?.some(holdsSecret) ?? false) || (field.item !== undefined && holdsSecret(field.item))

const isClear = (value: unknown) => value !== undefined && !isSecretRef(value) && !(typeof value === 'string' && /^(secret:)?(sealed|env|file|cred):/.test(value))

/** Whether a reference names a variable, a file or a systemd credential. */
export const isExternal = (ref: string): boolean => schemes.some((scheme) => ref.startsWith(scheme + ':'))

/**
 * Replaces each secret with the value that base has in its place, or removes it. Only external references
 * remain. Text after `sealed:` is not trusted to be ciphertext, because a user can type it.
 */
export function withoutSecrets(fields: readonly Field[], spec: unknown, base?: unknown): unknown {
  let out = spec
  for (const { at, secret } of secretsIn(fields, spec, []).reverse()) {
    if (typeof secret !== 'object' || !isExternal(secret.ref)) out = setAt(out, at, getAt(base, at))
  }
  return out
}

/** The secrets in clear at a pointer and below it, of those in a set. */
export function clearBelow(pointer: string, value: unknown, secrets: ReadonlySet<string>): string[] {
  return [...secrets].filter((one) => (one === pointer || one.startsWith(pointer + '/')) && isClear(getAt(value, parsePointer(one.slice(pointer.length)))))
}

/** A value from a pointer on, with something else in place of every secret in clear. */
export function veiled(pointer: string, value: unknown, secrets: ReadonlySet<string>, instead: unknown): unknown {
  return clearBelow(pointer, value, secrets).reduce((out, one) => setAt(out, parsePointer(one.slice(pointer.length)), instead), value)
}
