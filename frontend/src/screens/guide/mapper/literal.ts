// The only ways in which users' text enters generated code.

/** A string literal. Control, format and unassigned characters are escaped, so that the source shows what it contains. */
export const literal = (text: string): string =>
  JSON.stringify(text).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (found) => found.split('').map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join(''))

const isIdentifier = (name: string) => /^[A-Za-z_]\w*$/.test(name) && name !== '__proto__'

/** The key of an object literal. A plain __proto__ key would set the prototype. */
export const property = (name: string) => (isIdentifier(name) ? name : name === '__proto__' ? `[${literal(name)}]` : literal(name))

export const member = (name: string) => (isIdentifier(name) ? `.${name}` : `[${literal(name)}]`)

export const indent = (code: string) => code.replace(/^(?=.)/gm, '  ')

/** Encloses entries in brackets, one per line. */
export const block = (open: string, entries: readonly string[], close: string) =>
  (entries.length === 0 ? open + close : `${open}\n${entries.map((entry) => `${indent(entry)},\n`).join('')}${close}`)

/** An expression for a JSON value. */
export function valueLiteral(value: unknown): string {
  if (typeof value === 'string') return literal(value)
  if (Array.isArray(value)) return block('[', value.map(valueLiteral), ']')
  if (value === null || typeof value !== 'object') return JSON.stringify(value)
  return block('{', Object.entries(value).map(([name, inner]) => `${property(name)}: ${valueLiteral(inner)}`), '}')
}
