// The lines of all nodes as one log that grows at its end, and back in time when asked.
import { shown, writeJSON } from '../../api/json'
import type { Coverage, LogLine, LogLines } from '../../api/types'

/** More lines are not kept in the page; the oldest go first. */
export const mostLines = 20_000

export interface Line extends LogLine {
  /** Counts on from the first answer, down for older lines: stays what it is while others come. */
  id: number
}

export interface Log {
  lines: readonly Line[]
  /** Leads to the lines before these; undefined when there are none. */
  older: string | undefined
  cursor: string | undefined
  coverage: Coverage
}

const numbered = (items: readonly LogLine[], from: number): Line[] => items.map((line, i) => ({ ...line, id: from + i }))

export const logOf = ({ items, older, cursor, coverage }: LogLines): Log => ({ lines: numbered(items, 0), older, cursor, coverage })

/** With the lines that came since. */
export function grown(log: Log, { items, cursor, coverage }: LogLines): Log {
  const all = [...log.lines, ...numbered(items, (log.lines.at(-1)?.id ?? -1) + 1)]
  return { ...log, lines: all.length > mostLines ? all.slice(-mostLines) : all, cursor: cursor ?? log.cursor, coverage }
}

/** With the lines before, which were asked for. */
export const further = (log: Log, { items, older }: LogLines): Log => ({ ...log, older, lines: [...numbered(items, (log.lines[0]?.id ?? 0) - items.length), ...log.lines] })

/** What else a line says, as name=value. */
export function fieldsOf({ fields }: Pick<LogLine, 'fields'>): string {
  if (typeof fields !== 'object' || fields === null) return ''
  return Object.entries(fields).filter(([, value]) => value !== null).map(([name, value]) => `${name}=${quoted(typeof value === 'string' ? shown(value) : writeJSON(value))}`).join(' ')
}

const quoted = (text: string) => (text === '' || /[\s"]/.test(text) ? JSON.stringify(text) : text)

/** A line as a file or a ticket has it. */
export const textOf = (line: LogLine): string =>
  [line.at, line.level.toUpperCase().padEnd(5), line.node, line.component && `[${line.component}]`, line.message, fieldsOf(line), line.cid && `cid=${line.cid}`].filter(Boolean).join(' ')
