// Completes the names that types do not contain: connections, services, variables and the package's settings.
import type { Completion, CompletionList, Cursor } from '../../../shared/code/types'

export interface Names {
  services: { name: string; doc?: string | undefined }[]
  connections: { name: string; type: string }[]
  variables?: { name: string; value: string }[]
  settings: string[]
}

/** The connection types of each `ctx.conn` method that is not named after its only type. */
const connectionTypes = new Map([['file', ['folder', 'sftp', 'ftp', 'smb', 's3']], ['mail', ['smtp']], ['soap', ['http']]])

/** Returns null if no such name fits at the cursor. */
export function completeName(names: Names, { text, offset }: Pick<Cursor, 'text' | 'offset'>): CompletionList | null {
  const before = text.slice(Math.max(0, offset - 300), offset)
  const list = (typed: string, options: Completion[]) => (options.length > 0 ? { from: offset - typed.length, options } : null)

  const [, method, connection = ''] = /\.conn\s*\.\s*(\w+)\(\s*["'`]([^"'`\n]*)$/.exec(before) ?? []
  if (method) {
    const types = connectionTypes.get(method) ?? [method]
    return list(connection, names.connections.filter((one) => types.includes(one.type)).map((one) => ({ label: one.name, type: 'constant', detail: one.type })))
  }
  const service = /(?:\.invoke\w*\(|\.signal\(|\.step(?:<[^()]*>)?\([^,()]+,|\b(?:service|undo):)\s*["'`]([^"'`\n]*)$/.exec(before)?.[1]
  if (service !== undefined) return list(service, names.services.map((one) => ({ label: one.name, type: 'function', ...(one.doc && { info: one.doc }) })))
  const variable = /\.variable(?:<[^()]*>)?\(\s*["'`]([^"'`\n]*)$/.exec(before)?.[1]
  if (variable !== undefined) return list(variable, (names.variables ?? []).map((one) => ({ label: one.name, type: 'constant', detail: one.value })))
  const setting = /\.settings\.([\w$]*)$/.exec(before)?.[1]
  return setting === undefined ? null : list(setting, names.settings.map((label) => ({ label, type: 'property' })))
}
