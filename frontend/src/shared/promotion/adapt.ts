// Builds the spec that a definition of the source gets on the target. The target retains its secrets and,
// unless the user selects them, its addresses and accounts. That needs no memory of earlier promotions.
import { getAt, parsePointer, type Path, pointerOf, setAt } from '../../api/pointer'
import type { Definition } from '../../api/types'
import { keyOf } from '../changes/groups'
import { type Field, prune } from '../form/model'
import { isExternal, secretsOfSpec } from '../form/secrets'
import { diff, type Difference } from '../values/diff'
import { type Answers, inputText, type Need, parseInput, type SecretAnswer } from './answers'
import { comparable, hidden, leavesOf, variableOf } from './spec'

/** A field that differs between the clusters. `before` is the target's value. */
export interface FieldChoice extends Difference {
  id: string
  key: string
  /** If false, the target retains its value. */
  selected: boolean
}

/** An address or account that is new to the target. The user can enter another one. */
export interface Address {
  id: string
  label: string
  /** The source's value. */
  text: string
}

export interface Adapted {
  spec: unknown
  fields: FieldChoice[]
  addresses: Address[]
  secrets: Need[]
}

const connecting = new Set(['outgoing', 'security', 'notifier', 'redis', 'monitoring', 'certificate'])
const addressFields = new Set([
  'url', 'host', 'port', 'addresses', 'brokers', 'fallback_hosts', 'master', 'endpoint', 'region', 'proxy', 'token_url', 'jwks_url', 'issuer', 'audience',
  'allow', 'token_allow', 'jwks_allow', 'host_key', 'server_name', 'ca', 'cert', 'certificate', 'public_keys', 'public_key',
  'database', 'vhost', 'bucket', 'root', 'base_dn', 'username', 'user', 'sentinel_user', 'client_id',
])

/** Whether a field identifies a remote system or an account. The port of a WSDL is a name. */
const isAddress = (kind: string, at: Path) => connecting.has(kind) && addressFields.has(String(at.at(-1))) && pointerOf(at) !== '/soap/port'

/** These fields of a service follow its code. */
const codeFields = new Set(['/engine', '/package', '/hash'])

export function adapt(fields: Field[], given: Definition, target: Definition | undefined, answers: Answers): Adapted {
  // A client's own subscriptions are never promoted.
  const source: Definition = given.kind === 'pubsub' ? { ...given, spec: setAt(given.spec, ['subscribed'], getAt(target?.spec, ['subscribed'])) ?? {} } : given
  const key = keyOf(source)
  const leaves = leavesOf(fields, source.spec)
  const bound = new Set(leaves.filter((leaf) => variableOf(leaf) !== undefined).map((leaf) => pointerOf(leaf.at)))
  // Whether the target has decided on a field, if only by leaving it unset.
  const hasOwn = (at: Path) => getAt(target?.spec, at) !== undefined
    || (getAt(target?.spec, at.slice(0, -1)) !== undefined && getAt(target?.spec, ['type']) === getAt(source.spec, ['type']))
  const choices = (target ? diff(comparable(fields, target.spec), comparable(fields, source.spec)) : [])
    .filter(({ pointer }) => source.kind !== 'service' || !codeFields.has(pointer))
    .map((one): FieldChoice => {
      const at = parsePointer(one.pointer)
      const id = `${key}#${one.pointer}`
      const retained = one.before === hidden || (isAddress(source.kind, at) && !bound.has(one.pointer) && hasOwn(at))
      return { ...one, id, key, selected: answers.selected[id] ?? !retained }
    })
  const retained = choices.filter((one) => !one.selected)
  const isCopied = (at: Path) => !retained.some(({ pointer }) => `${pointerOf(at)}/`.startsWith(`${pointer}/`))
  const out = withSecrets(fields, source, target, answers, isCopied)
  const addresses = leaves
    .filter(({ at, value }) => isAddress(source.kind, at) && !bound.has(pointerOf(at)) && !hasOwn(at) && isCopied(at) && !inputText(value).includes('\n') && !out.all.has(pointerOf(at)))
    .map(({ at, value }): Address => {
      const id = `${key}#${pointerOf(at)}`
      const typed = answers.values[id]
      if (typed !== undefined) out.spec = setAt(out.spec, at, typed === '' ? undefined : parseInput(typed, value))
      return { id, label: `${key} ${pointerOf(at)}`, text: inputText(value) }
    })
  const spec = retained.map((one) => parsePointer(one.pointer)).reduce((next, at) => setAt(next, at, getAt(target?.spec, at)), out.spec)
  // A retained field may not apply to the new type.
  const pruned = retained.length > 0 ? prune(fields, spec) : spec
  const applies = (one: FieldChoice) => one.selected || one.before === undefined || getAt(pruned, parsePointer(one.pointer)) !== undefined
  return { spec: pruned, fields: choices.filter(applies), addresses, secrets: out.needs }
}

/** Replaces each secret of the source with the target's, or with the user's answer. */
function withSecrets(fields: Field[], source: Definition, target: Definition | undefined, answers: Answers, isCopied: (at: Path) => boolean) {
  const existing = new Set(secretsOfSpec(fields, target?.spec).map(({ at }) => pointerOf(at)))
  const multiline = new Set(leavesOf(fields, source.spec).filter((leaf) => leaf.field.multiline).map((leaf) => pointerOf(leaf.at)))
  const all = new Set<string>()
  const needs: Need[] = []
  let { spec } = source
  for (const { at, secret, encoding } of secretsOfSpec(fields, source.spec)) {
    const pointer = pointerOf(at)
    all.add(pointer)
    if (existing.has(pointer)) spec = setAt(spec, at, getAt(target?.spec, at))
    else if (isCopied(at)) {
      const id = `${keyOf(source)}#${pointer}`
      const reference = typeof secret === 'object' && isExternal(secret.ref) ? referenceAnswer(secret.ref) : undefined
      const { source: scheme, text } = answers.secrets[id] ?? reference ?? { source: 'clear', text: '' }
      spec = setAt(spec, at, encoding.write(scheme === 'clear' ? text : { ref: `${scheme}:${text}` }))
      needs.push({ id, type: 'secret', label: `${keyOf(source)} ${pointer}`, answered: text !== '', multiline: multiline.has(pointer), ...(reference && { reference }) })
    }
  }
  return { spec, needs, all }
}

function referenceAnswer(ref: string): SecretAnswer {
  const colon = ref.indexOf(':')
  return { source: ref.slice(0, colon), text: ref.slice(colon + 1) }
}
