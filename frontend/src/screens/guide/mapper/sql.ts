// Statements and column types of the supported databases.
import { type Column, type Field, isMapped, type Target, type ValueType } from './model'

export const drivers = ['postgres', 'mysql', 'sqlite']

export type SQLTarget = Extract<Target, { kind: 'sql' }>

/** A column as GET /connections/{name}/columns returns it. */
export interface SQLColumn {
  name: string
  type: string
  not_null: boolean
  default: boolean
}

export const quote = (name: string, driver: string) => (driver === 'mysql' ? `\`${name.replaceAll('`', '``')}\`` : `"${name.replaceAll('"', '""')}"`)

export const columnName = (column: Column) => String(column.target[0])

/** A distinct parameter name for each mapped column, as close to the column's name as the syntax allows. */
export function parametersOf(fields: readonly Field[]): Map<string, string> {
  const parameters = new Map<string, string>()
  for (const name of fields.filter(isMapped).map(columnName)) {
    const base = name.normalize('NFKD').replace(/\p{M}/gu, '').replace(/\W+/g, '_').replace(/^(?![A-Za-z])/, 'c')
    let parameter = base
    for (let i = 2; [...parameters.values()].includes(parameter); i++) parameter = `${base}_${i}`
    parameters.set(name, parameter)
  }
  return parameters
}

/** The clauses of the statement that writes one row. */
export function statementOf({ driver, schema, table, key }: SQLTarget, fields: readonly Field[]): string[] {
  const q = (name: string) => quote(name, driver)
  const parameters = parametersOf(fields)
  const columns = [...parameters.keys()]
  const insert = [
    `INSERT INTO ${schema === '' ? '' : `${q(schema)}.`}${q(table)} (${columns.map(q).join(', ')})`,
    `VALUES (${[...parameters.values()].map((name) => `:${name}`).join(', ')})`,
  ]
  if (key.length === 0) return insert
  const updated = columns.filter((name) => !key.includes(name))
  if (driver === 'mysql') return [...insert, `ON DUPLICATE KEY UPDATE ${(updated.length > 0 ? updated : key).map((name) => `${q(name)} = VALUES(${q(name)})`).join(', ')}`]
  const action = updated.length > 0 ? `DO UPDATE SET ${updated.map((name) => `${q(name)} = excluded.${q(name)}`).join(', ')}` : 'DO NOTHING'
  return [...insert, `ON CONFLICT (${key.map(q).join(', ')})`, action]
}

const sqliteTypes: Record<ValueType, string> = { text: 'TEXT', integer: 'INTEGER', decimal: 'NUMERIC', date: 'DATE', dateTime: 'TIMESTAMP', boolean: 'BOOLEAN' }

/** The statement that creates a SQLite table with the mapped columns. */
export function createStatement({ table, key }: SQLTarget, fields: readonly Field[]): string {
  const q = (name: string) => quote(name, 'sqlite')
  const columns = fields.filter(isMapped).map((field) => `${q(columnName(field))} ${sqliteTypes[field.type]}${field.required ? ' NOT NULL' : ''}`)
  return `CREATE TABLE IF NOT EXISTS ${q(table)} (${[...columns, ...(key.length > 0 ? [`UNIQUE (${key.map(q).join(', ')})`] : [])].join(', ')})`
}

const typePatterns: [RegExp, ValueType][] = [
  [/\[\]$/, 'text'],
  [/^(bool|tinyint\(1\))/, 'boolean'],
  [/^(unsigned )?(tiny|small|medium|big)? ?int(eger|\d)?\b/, 'integer'],
  [/^(numeric|decimal|real|double|float)/, 'decimal'],
  [/^(timestamp|datetime)/, 'dateTime'],
  [/^date$/, 'date'],
]

export function columnOf(column: SQLColumn): Column {
  const declared = column.type.toLowerCase()
  const type = typePatterns.find(([pattern]) => pattern.test(declared))?.[1] ?? 'text'
  const length = /^(?:n?(?:var)?char|character(?: varying)?) ?\((\d+)\)$/.exec(declared)?.[1]
  const digits = /^(?:numeric|decimal) ?\(\d+(?:, ?(\d+))?\)/.exec(declared)
  return {
    target: [column.name], type, declared, quoted: type === 'text', required: column.not_null, needed: column.not_null && !column.default,
    ...(length !== undefined && { maxLength: Number(length) }), ...(digits && { scale: Number(digits[1] ?? 0) }),
  }
}
