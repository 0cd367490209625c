// The command line that does what an action does, written so that a shell reads it right.
import type { Words } from '../router/actions'

/** Whether the user's shell is PowerShell or cmd.exe instead of sh. */
export const onWindows = (): boolean => navigator.userAgent.includes('Windows')

/** A verbatim string of PowerShell, which treats typographic quotation marks like the ASCII ones. */
const verbatim = (text: string): string => `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`

/** The rules of odb/shellword: for cmd.exe and PowerShell, or only for PowerShell if they share no spelling. */
function quoteWindows(word: string): string {
  if (/^[\p{L}\p{Nd}\p{M}_+=:./\\-]+$/u.test(word)) return word
  return /["“”„`\r\n]|\$[^\\/ ]/.test(word) ? verbatim(word) : `"${word.replace(/\\+$/, '$&$&')}"`
}

/** One argument that consists of a text and the value of a shell variable. */
export function withVariable(text: string, name: string): string {
  if (onWindows()) return `"${text.replace(/["“”„`$]/g, '`$&')}$${name}"`
  return /^[\w :=@.-]*$/.test(text) ? `"${text}$${name}"` : `${quote(text)}"$${name}"`
}

/** The line that sets a variable for `withVariable`. */
export const setVariable = (name: string, value: string): string => (onWindows() ? `$${name} = ${verbatim(value)}` : `export ${name}=${quote(value)}`)

/** One argument for the user's shell, in quotes only if it needs them. */
export function quote(word: string): string {
  if (onWindows()) return quoteWindows(word)
  if (/^[A-Za-z0-9_%+:,./@-][A-Za-z0-9_%+=:,./@-]*$/.test(word)) return word
  return `'${word.replaceAll("'", `'\\''`)}'`
}

export interface Target {
  url?: string
  urls?: readonly string[]
}

/**
 * A `signalbox …` line for a cluster, with what it reads on standard input as a here
 * document. The address is named, so that the line never reaches another cluster; who
 * calls and the cluster's certificate are SIGNALBOX_TOKEN and SIGNALBOX_CA.
 */
export function commandLine(cluster: Target | undefined, words: Words, input?: string): string {
  const url = cluster?.url ?? cluster?.urls?.[0]
  const all = ['signalbox', ...words.filter((word): word is string => typeof word === 'string' && word !== ''), ...(url ? ['--url', url] : [])]
  const line = all.map(quote).join(' ')
  if (input === undefined) return line
  if (onWindows()) return `${verbatim(input)} | ${line}`
  const end = delimiter(input)
  return `${line} <<'${end}'\n${input}${input === '' || input.endsWith('\n') ? '' : '\n'}${end}`
}

/** A word that no line of a text is. */
function delimiter(text: string): string {
  const lines = new Set(text.split('\n'))
  let word = 'EOF'
  for (let i = 1; lines.has(word); i++) word = `EOF${i}`
  return word
}
