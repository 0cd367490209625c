// Generates src/main.ts: the service that maps its input and writes the results to the target.
import { block, indent, literal } from './literal'
import { type Field, isBatched, isMapped, type Mapping, recordsOf, type Target } from './model'
import { type SQLTarget, statementOf } from './sql'
import { delimiterOf, isCSVTarget } from './targets'

/** Statements of the handler, with the SDK's names and the module-level code that they need. */
interface Part {
  imports: string[]
  before?: string[]
  body: string[]
}

const docs = {
  sql: 'Maps its input to rows of a SQL table.',
  http: 'Maps its input to requests to an HTTP API.',
  soap: 'Maps its input to calls of a SOAP operation.',
  file: 'Maps its input to a file.',
}

const errorCode = ({ name }: Mapping, code: string) => literal(`${name.toLowerCase().replace(/[^a-z0-9]+/g, '_')}.${code}`)

/** In single quotes if that saves escaping the identifiers. */
const sqlLiteral = (sql: string) => (/^[\w "`(),.:=]*$/.test(sql) && sql.includes('"') ? `'${sql}'` : literal(sql))

const callID = [
  '// A redelivered message or a repeated batch has the same ID.',
  'const message = hash("sha256", `${ctx.service} ${ctx.message?.id ?? uuid()}`).slice(0, 24);',
  'const id = `${message}-${ctx.message?.batch?.index ?? 0}`;',
]

export const reportsRejected = (mapping: Mapping) => mapping.report && isBatched(mapping)

function rejection(mapping: Mapping): Part {
  if (!reportsRejected(mapping)) {
    const message = recordsOf(mapping).length > 0 ? '`record ${first.position}: ${first.error} (${rejected.length} invalid in total)`' : 'first.error'
    return {
      imports: ['ServiceError'],
      body: ['const [first] = rejected;', `if (first) throw new ServiceError(${errorCode(mapping, 'invalid_record')}, ${message}, 422);`],
    }
  }
  return {
    imports: ['csv', 'hash', 'uuid'],
    body: [
      'if (rejected.length > 0) {',
      '  // The channel reports the records that it rejects in the same folder.',
      '  const file = ctx.message?.file?.name.split("/").at(-1) ?? "input";',
      '  const path = `rejected/${file.slice(0, 50)}.${id}.csv`;',
      '  const lines = rejected.map(({ error, record }) => ({ file, error, record: JSON.stringify(record) }));',
      `  ctx.conn.file(${literal(mapping.inbox)}).write({ path, text: csv.format(lines, { escapeFormulas: true }), replace: true });`,
      '  ctx.log.warn("records rejected", { count: rejected.length, path });',
      '}',
    ],
  }
}

function requestOf({ method, path, operation }: Extract<Target, { kind: 'http' }>, fields: readonly Field[]): string {
  const has = (group: string) => fields.some((field) => field.target[0] === group && isMapped(field))
  const type = operation?.mediaType ?? ''
  const key = '"Idempotency-Key": `${id}-${i}`'
  return [
    `method: ${literal(method)}`, `path: ${literal(path)}`,
    ...(type !== '' && type !== 'application/json' ? [`contentType: ${literal(type)}`] : []),
    ...(type !== '' && !has('json') ? ['json: {}'] : []),
    has('headers') ? `...row, headers: { ${key}, ...row.headers }` : `headers: { ${key} }, ...row`,
  ].join(', ')
}

function sqlDelivery(mapping: Mapping, target: SQLTarget): Part {
  return {
    imports: ['ServiceError'],
    before: [`const statement = ${block('[', statementOf(target, mapping.fields).map(sqlLiteral), ']')}.join(" ");`, ''],
    body: [
      'try {',
      `  if (rows.length > 0) ctx.conn.sql(${literal(mapping.connection)}).execMany(statement, rows);`,
      '} catch (error) {',
      '  if (!ServiceError.is(error, "sql_failed")) throw error;',
      '  const { constraint, sqlstate } = (error.details ?? {}) as { constraint?: string; sqlstate?: string };',
      '  // A retry cannot fix a constraint violation or an invalid value (SQLSTATE class 22).',
      '  if (constraint === undefined && !sqlstate?.startsWith("22")) throw error;',
      `  throw new ServiceError(${errorCode(mapping, 'invalid_row')}, error.message, 422, error.details);`,
      '}',
    ],
  }
}

function delivery(mapping: Mapping): Part {
  const { target, fields } = mapping
  const connection = literal(mapping.connection)
  switch (target.kind) {
    case 'sql': return sqlDelivery(mapping, target)
    case 'http': return {
      imports: ['hash', 'ServiceError', 'uuid'],
      body: [
        'rows.forEach((row, i) => {',
        `  const response = ctx.conn.http(${connection}).request({`,
        `    ${requestOf(target, fields)},`,
        '  });',
        '  if (response.ok) return;',
        '  // Status 502 makes a channel retry the message, and 422 does not.',
        '  const status = [400, 404, 409, 422].includes(response.status) ? 422 : 502;',
        '  // Only the response to an invalid request is quoted; others can describe the credentials or the server.',
        '  const reason = status === 422 ? (response.text ?? JSON.stringify(response.json) ?? "").trim().slice(0, 300) : "";',
        '  const message = `the API returned ${response.status} for request ${i + 1} of ${rows.length}`;',
        `  throw new ServiceError(${errorCode(mapping, 'api_failed')}, reason ? \`\${message}: \${reason}\` : message, status);`,
        '});',
      ],
    }
    case 'soap': return {
      imports: ['ServiceError'],
      body: [
        'try {',
        `  for (const body of rows) ctx.conn.soap(${connection}).call({ operation: ${literal(target.operation)}, body });`,
        '} catch (error) {',
        '  if (!ServiceError.is(error)) throw error;',
        '  const { fault } = (error.details ?? {}) as { fault?: { code: string; subcodes?: string[] } };',
        '  // A retry cannot fix a request that violates the WSDL or that the server blames, except for its credentials.',
        '  const blamed = fault && /^(Client|Sender)\\b/.test(fault.code) && !/auth|security/i.test([fault.code, fault.subcodes].join());',
        '  if (!blamed && error.code !== "invalid_arguments") throw error;',
        `  throw new ServiceError(${errorCode(mapping, 'invalid_request')}, error.message, 422, error.details);`,
        '}',
      ],
    }
    default: {
      const isCSV = isCSVTarget(target)
      const options = `{ delimiter: ${literal(delimiterOf(target.example))}, columns: [${fields.map((field) => literal(String(field.target[0]))).join(', ')}] }`
      const content = isCSV ? `text: csv.format(rows, ${options})` : `json: ${mapping.each.length > 0 ? 'rows' : 'rows[0]'}`
      return {
        imports: ['hash', 'uuid', ...(isCSV ? ['csv'] : [])],
        body: ['if (rows.length > 0) {', `  ctx.conn.file(${connection}).write({ path: \`\${id}.${isCSV ? 'csv' : 'json'}\`, ${content}, replace: true });`, '}'],
      }
    }
  }
}

export function serviceCode(mapping: Mapping): string {
  const [schema, parameter, records] = recordsOf(mapping).length > 0 ? ['t.array(Input)', 'records', 'records'] : ['Input', 'input', '[input]']
  const parts = [rejection(mapping), delivery(mapping)]
  const imports = new Set(['service', ...(schema === 'Input' ? [] : ['t']), ...parts.flatMap((part) => part.imports)])
  const body = [
    `const { rows, rejected } = mapAll(${records}, (record) => map(ctx, record));`,
    ...(imports.has('uuid') ? callID : []),
    ...parts.flatMap((part) => part.body),
    'return { written: rows.length };',
  ]
  return [
    `import { ${[...imports].sort((a, b) => a.localeCompare(b, 'en')).join(', ')} } from "@signalbox/sdk";`,
    'import { mapAll } from "./convert";', 'import { Input, map } from "./mapping";', '',
    ...parts.flatMap((part) => part.before ?? []),
    'export const main = service({', `  name: ${literal(mapping.service)},`, `  doc: "${docs[mapping.target.kind]}",`, `  input: ${schema},`,
    `  handle(ctx, ${parameter}) {`, indent(indent(body.join('\n'))), '  },', '});', '',
  ].join('\n')
}
