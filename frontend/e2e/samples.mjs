// Derives a valid definition of every kind and type from the server's schemas.
import { keyPair } from './pem.mjs'
import { pgpKey } from './pgp.mjs'

/** Every generated secret contains this word or is a private key. */
export const marker = 'hush'

/** The values of one round of editing. `address` is the only host that a sample refers to. */
export function valuesOf(round, address) {
  const secret = `${marker}-${round}-0123456789abcdef0123456789abcdef`
  return { round, address, secret, pgp: pgpKey(), ...keyPair(secret) }
}

/**
 * What validation requires but a schema cannot express. A key is a kind, a kind with its type, or the
 * pointer of a secret; its values apply where the field does. Add an entry if the server rejects a sample.
 */
const hints = ({ address, secret, certificate, key, encryptedKey, pgp }) => ({
  '/password': { '/username': 'ann' },
  '/pgp/private_key': { '/pgp/private_key': pgp },
  '/proxy/password': { '/proxy/url': `http://${address}`, '/proxy/username': 'ann' },
  '/sftp/private_key': { '/sftp/private_key': encryptedKey },
  '/tls/key': { '/tls/cert': certificate, '/tls/key': key },
  'backup': { '/connection': 'outgoing.folder', '/cron': '0 3 29 2 *' },
  // Without /acme/hosts, no CA is contacted.
  'certificate': {
    '/certificate': certificate, '/key': key, '/acme/directory': `https://${address}/directory`, '/acme/eab_key_id': 'ann',
    '/acme/tls/cert': certificate, '/acme/tls/key': key, '/acme/proxy/url': `http://${address}`, '/acme/proxy/username': 'ann',
  },
  'channel file': { '/connection': 'outgoing.folder' },
  'channel modbus': { '/modbus/registers': { level: 'holding:0' } },
  'channel opcua': { '/opcua/nodes': { level: 'i=2259' } },
  'channel tcp': { '/tcp/listen': '127.0.0.1:2575', '/body': 'hl7' },
  'channel topic': { '/topic/name': 'orders' },
  'identity': { '/roles': { 'cn=readers,dc=example': 'viewer' }, '/connection': 'outgoing.ldap' },
  'job': { '/cron': '0 3 1 1 *' },
  'monitoring': { '/traces/cert': certificate, '/traces/key': key, '/traces/proxy/url': `http://${address}`, '/traces/proxy/username': 'ann' },
  'notifier': { '/connection': 'outgoing.smtp', '/from': 'alerts@example.org', '/url': `http://${address}/${secret}` },
  'outgoing': { '/host': '127.0.0.1', '/port': Number(address.split(':')[1]) },
  'outgoing http': { '/url': `https://${address}/` },
  'outgoing kafka': { '/kafka/brokers': [address], '/kafka/sasl': 'plain' },
  'outgoing opcua': { '/opcua/certificate': certificate, '/opcua/key': key },
  'outgoing websocket': { '/url': `wss://${address}/` },
  'redis': { '/addresses': [address] },
  'security certificate': { '/authority': certificate },
  'security hmac': { '/hmac/scheme': 'github' },
  'security jwt': { '/algorithms': ['HS256'] },
  'security oauth2': { '/grant': 'refresh_token', '/token_url': `https://${address}/token`, '/user/password': undefined, '/assertion/key': undefined },
  'security oauth2 password': { '/grant': 'password', '/user/name': 'ann', '/user/password': secret, '/client_auth': 'assertion', '/assertion/key': key, '/client_secret': undefined, '/refresh_token': undefined },
  'tunnel': { '/host': '127.0.0.1', '/port': Number(address.split(':')[1]), '/host_key': `SHA256:${'A'.repeat(43)}`, '/private_key': key, '/remote_port': 18183 },
  'userconfig': { '/content': `[shop]\ntoken = ${secret}\n` },
})

/** Further samples of a type whose secrets exclude each other. Each has a hint whose key ends with its name. */
const variants = { 'security oauth2': ['password'] }

/** The fields of a schema without the groups, in the order of the form. Each has the conditions of its groups too. */
export function fieldsOf(schema, at = '', outer = []) {
  return (schema['x-order'] ?? Object.keys(schema.properties)).flatMap((name) => {
    const field = schema.properties[name]
    const when = field['x-when']
    const conditions = when ? [...outer, { pointer: `${at}/${when.field}`, values: when.in }] : outer
    if (field.properties && !field['x-secret']) return fieldsOf(field, `${at}/${name}`, conditions)
    const required = field['x-required'] || schema.required?.includes(name)
    return [{ ...field, pointer: `${at}/${name}`, conditions, required, secret: field['x-secret'] || field['x-secret-names'] !== undefined }]
  })
}

/** The samples of a kind: one for each type, if its first field selects among other fields. */
export function samplesOf(kind) {
  const fields = fieldsOf(kind.schema)
  const [first] = fields
  const selects = first.enum && !first.required && !kind.fixed && fields.some((one) => one.conditions[0]?.pointer === first.pointer)
  const covered = new Set()
  return (selects ? first.enum : [undefined]).flatMap((type) => {
    const applicable = fields.filter((one) => one.conditions.every(({ pointer, values }) => !selects || pointer !== first.pointer || values.includes(type)))
    // Groups such as tls are the same for every type, so their secrets are set once per kind.
    const secrets = applicable.filter((one) => one.secret && (one.pointer.lastIndexOf('/') === 0 || !covered.has(one.pointer)))
    for (const one of secrets) covered.add(one.pointer)
    return [undefined, ...(variants[`${kind.name} ${type}`] ?? [])].map((variant) => (
      { kind, type, variant, name: [kind.name, type, variant].filter(Boolean).join('.'), selector: selects ? first.pointer : undefined, fields: applicable, secrets }
    ))
  })
}

/** The fields to fill in, each with its `value`: the type, all secrets, what is required, and one free text. */
export function entriesOf({ kind, type, variant, selector, fields, secrets }, values) {
  const all = hints(values)
  const chosen = selector ? { [selector]: type } : {}
  for (const { pointer, conditions, 'x-secret': single } of secrets) {
    for (const condition of conditions) chosen[condition.pointer] ??= condition.values[0]
    Object.assign(chosen, { [pointer]: single ? values.secret : { 'X-Token': values.secret } }, all[pointer])
  }
  Object.assign(chosen, all[kind.name], all[`${kind.name} ${type}`], all[`${kind.name} ${type} ${variant}`])
  const valueAt = (pointer) => chosen[pointer] ?? fields.find((one) => one.pointer === pointer)?.default
  const text = fields.findLast((one) => one['x-multiline'] && /^\/(description|notes?)$/.test(one.pointer))
  if (text) chosen[text.pointer] = `Round ${values.round}`
  return fields.filter((one) => one.conditions.every(({ pointer, values: among }) => among.includes(valueAt(pointer)))).flatMap((field) => {
    const value = chosen[field.pointer] ?? (field.required && !kind.fixed ? exampleOf(field, type, values.address) : undefined)
    return value === undefined ? [] : [{ ...field, value, free: field === text }]
  })
}

function exampleOf(field, type, address) {
  if (field['x-ref']) return field['x-ref'] === 'service' ? 'signalbox.echo' : `${field['x-ref']}.${type}`
  if (field.type === 'array') return [exampleOf({ ...field.items, examples: field.examples?.flat() }, type, address)]
  const example = field.examples?.[0] ?? field.enum?.[0] ?? field.minimum ?? 'sample'
  return typeof example === 'string' ? example.replace(/(?<=:\/\/)[^/]+/, address) : example
}

/** The spec that the entries make. */
export function specOf(entries, spec = {}) {
  for (const { pointer, value } of entries) {
    const path = pointer.split('/').slice(1)
    path.slice(0, -1).reduce((group, name) => (group[name] ??= {}), spec)[path.at(-1)] = value
  }
  return spec
}
