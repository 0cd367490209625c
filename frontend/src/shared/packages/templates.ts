// Packages with one service that passes its input to a SQL table, an HTTP API or a file.
import type { Files } from './files'

export type TemplateLanguage = 'typescript' | 'python'

export const targets = ['sql', 'http', 'file', 'respond'] as const
export type Target = (typeof targets)[number]

export interface Template {
  /** Package name. */
  name: string
  language: TemplateLanguage
  target: Target
  /** Outgoing connection of the target. */
  connection: string
  /** sql: the table, and the connection's driver if it is known. */
  table?: string
  driver?: string
  /** sql: the connection's init statements create the table, so the service does not. */
  tableExists?: boolean
  /** http: path relative to the connection's URL. */
  path?: string
  /** http in TypeScript: the input is an object, and the name of its channel is added to it. */
  withChannel?: boolean
}

const verbs: Record<Target, string> = { sql: 'store', http: 'forward', file: 'write', respond: 'respond' }

export const serviceName = (name: string, target: Target): string => `${name}.${verbs[target]}`

export const mainFile = (language: TemplateLanguage): string => (language === 'python' ? 'main.py' : 'src/main.ts')

/** A string literal that TypeScript, Python and YAML all read back unchanged. */
const literal = (text: string) => JSON.stringify(text)

/** The same for a statement, in single quotes if that saves escaping its identifiers. */
const sqlLiteral = (sql: string) => (/^[\w "(),:]*$/.test(sql) && sql.includes('"') ? `'${sql}'` : literal(sql))

function identifier(table: string, driver: string | undefined): string {
  if (driver === undefined) return table // only the built-in default, which needs no quotes
  if (driver === 'mysql') return `\`${table.replaceAll('`', '``')}\``
  return `"${(driver === 'oracle' ? table.toUpperCase() : table).replaceAll('"', '""')}"`
}

/** The statement that creates the service's table. */
export function createTable(table: string, driver: string | undefined): string {
  if (driver === 'sqlserver') {
    const name = identifier(table, driver)
    return `IF OBJECT_ID(N'${name.replaceAll("'", "''")}') IS NULL CREATE TABLE ${name} (id NVARCHAR(255) PRIMARY KEY, received_at VARCHAR(40) NOT NULL, payload NVARCHAR(MAX) NOT NULL)`
  }
  const text = driver === 'oracle' ? 'CLOB' : driver === 'mysql' ? 'LONGTEXT' : 'TEXT'
  const columns = `id VARCHAR(255) PRIMARY KEY, received_at VARCHAR(40) NOT NULL, payload ${text} NOT NULL`
  return `CREATE TABLE ${driver === 'oracle' ? '' : 'IF NOT EXISTS '}${identifier(table, driver)} (${columns})`
}

/** The literals that a service's code is built from. */
interface Parts {
  connection: string
  path: string
  insert: string
  /** Absent if the service does not create its table. Oracle has no IF NOT EXISTS before 23ai. */
  create: string | undefined
  failure: string
  withChannel: boolean
}

function partsOf({ name, connection, table, driver, tableExists, path = '', withChannel = false }: Template): Parts {
  const [into, dialect] = table === undefined ? ['messages', undefined] : [table, driver ?? 'sqlite']
  return {
    connection: literal(connection),
    path: literal(path),
    withChannel,
    insert: sqlLiteral(`INSERT INTO ${identifier(into, dialect)} (id, received_at, payload) VALUES (:id, :received_at, :payload)`),
    create: tableExists || driver === 'oracle' ? undefined : sqlLiteral(createTable(into, dialect)),
    failure: literal(`${name.toLowerCase().replace(/[^a-z0-9]+/g, '_')}.api_failed`),
  }
}

const docs: Record<Target, string> = {
  sql: 'Stores its input as a row in a SQL table.',
  http: 'Forwards its input to an HTTP API.',
  file: 'Writes its input to a JSON file.',
  respond: 'Logs the call and returns its input.',
}

const idComment = 'A redelivered message or a retried run keeps its ID.'
const createComment = 'Remove this statement once the table exists.'
const duplicateComment = 'A duplicate ID means that an earlier attempt stored the row.'

function typescript(service: string, target: Target, p: Parts): string {
  const id = [`// ${idComment}`, 'const id = ctx.message?.id ?? ctx.job?.run ?? uuid();']
  const [imports, body] = {
    sql: ['date, service, ServiceError, uuid', [
      ...id,
      `const db = ctx.conn.sql(${p.connection});`,
      ...(p.create ? [`// ${createComment}`, `db.exec(${p.create});`] : []),
      'try {',
      '  db.exec(',
      `    ${p.insert},`,
      '    { id, received_at: date.now(), payload: JSON.stringify(input) },',
      '  );',
      '} catch (error) {',
      `  // ${duplicateComment}`,
      '  if (!ServiceError.is(error, "sql_failed")) throw error;',
      '  const details = error.details as { constraint?: string } | undefined;',
      '  if (details?.constraint !== "unique") throw error;',
      '}',
      'return { stored: id };',
    ]],
    http: ['service, ServiceError, uuid', [
      ...id,
      `const response = ctx.conn.http(${p.connection}).post(${p.path}, {`,
      '  headers: { "Idempotency-Key": encodeURIComponent(id) },',
      p.withChannel ? '  json: { channel: ctx.message?.source, ...(input as object) },' : '  json: input ?? {},',
      '});',
      'if (!response.ok) {',
      `  throw new ServiceError(${p.failure}, \`the API returned \${response.status}\`, 502);`,
      '}',
      'return { forwarded: id, status: response.status };',
    ]],
    file: ['hash, service, uuid', [
      ...id,
      'const path = `${hash("sha256", id).slice(0, 32)}.json`;',
      `ctx.conn.file(${p.connection}).write({ path, text: JSON.stringify(input), replace: true });`,
      'return { written: path };',
    ]],
    respond: ['service', ['ctx.log.info("message received");', 'return { received: input };']],
  }[target] as [string, string[]]
  return [
    `import { ${imports} } from "@signalbox/sdk";`, '',
    `export const ${verbs[target]} = service({`, `  name: ${service},`, `  doc: "${docs[target]}",`,
    '  handle(ctx, input: unknown) {', ...body.map((line) => '    ' + line), '  },', '});', '',
  ].join('\n')
}

function python(service: string, target: Target, p: Parts): string {
  const id = [`# ${idComment}`, 'key = ctx.message.id if ctx.message else ctx.job.run if ctx.job else str(uuid4())']
  const [imports, body] = {
    sql: [['import json', 'from datetime import datetime, timezone', 'from typing import Any', 'from uuid import uuid4'], [
      ...id,
      `db = ctx.conn.sql(${p.connection})`,
      ...(p.create ? [`# ${createComment}`, `db.exec(${p.create})`] : []),
      'now = datetime.now(timezone.utc).isoformat()',
      'try:',
      '    db.exec(',
      `        ${p.insert},`,
      '        {"id": key, "received_at": now, "payload": json.dumps(data, default=str)},',
      '    )',
      'except ServiceError as error:',
      `    # ${duplicateComment}`,
      '    if error.code != "sql_failed" or (error.details or {}).get("constraint") != "unique":',
      '        raise',
      'return {"stored": key}',
    ]],
    http: [['from typing import Any', 'from urllib.parse import quote', 'from uuid import uuid4'], [
      ...id,
      `response = ctx.conn.http(${p.connection}).post(`,
      `    ${p.path}, headers={"Idempotency-Key": quote(key)}, json={} if data is None else data`,
      ')',
      'if not response.ok:',
      `    raise ServiceError(${p.failure}, f"the API returned {response.status}", 502)`,
      'return {"forwarded": key, "status": response.status}',
    ]],
    file: [['import json', 'from hashlib import sha256', 'from typing import Any', 'from uuid import uuid4'], [
      ...id,
      'path = sha256(key.encode()).hexdigest()[:32] + ".json"',
      `ctx.conn.file(${p.connection}).write(path, text=json.dumps(data, default=str), replace=True)`,
      'return {"written": path}',
    ]],
    respond: [['from typing import Any'], ['ctx.log.info("message received")', 'return {"received": data}']],
  }[target] as [string[], string[]]
  return [
    ...imports, '', `from signalbox import Context, ${target === 'sql' || target === 'http' ? 'ServiceError, ' : ''}service`, '', '',
    `@service(${service})`, `def ${verbs[target]}(ctx: Context, data: Any = None) -> dict[str, Any]:`,
    ...[`"""${docs[target]}"""`, ...body].map((line) => '    ' + line), '',
  ].join('\n')
}

/** The files of the package. User text appears only inside string literals and quoted identifiers. */
export function templateFiles(template: Template): Files {
  const { name, language, target } = template
  const code = (language === 'python' ? python : typescript)(literal(serviceName(name, target)), target, partsOf(template))
  return { [mainFile(language)]: { text: code }, 'signalbox.yaml': { text: `name: ${literal(name)}\n` } }
}
