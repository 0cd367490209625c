// Builds and sends the requests of the generated functions in operations.ts.
import { act } from './action'
import { type Answer, type Call, call } from './http'
import { isObject } from './pointer'

type Method = NonNullable<Call['method']>
type Value = string | number | boolean | undefined

export interface Options {
  signal?: AbortSignal
  /** Headers that are not parameters of the operation, such as X-Confirm. */
  headers?: Record<string, string>
}

/** A request whose path is below /api. */
export interface AdminRequest extends Pick<Call, 'body' | 'raw'> {
  method: Method
  path: string
  headers: Record<string, string>
}

interface Buildable<In> {
  /** Returns the request without sending it, for a download or a streamed response. */
  request: (cluster: string, input: In) => AdminRequest
}

/** An operation with a JSON response or none. Its input has the path, query and header parameters, and `body`. */
export interface Operation<In, Out> extends Buildable<In> {
  (cluster: string, ...rest: Record<string, never> extends In ? [input?: In, options?: Options] : [input: In, options?: Options]): Promise<Out>
}

interface Formats {
  blob: Blob
  answer: Answer
  json: unknown
}

/** An operation without a declared response type. The option `as` selects how the response is read. */
export interface RawOperation<In> extends Buildable<In> {
  <As extends keyof Formats>(cluster: string, input: In, options: Options & { as: As }): Promise<Formats[As]>
}

/** The input of an operation, as in `InputOf<typeof api.logs>`. */
export type InputOf<Op> = Op extends Buildable<infer In> ? In : never

interface Encoding {
  /** The parameters that are headers. */
  headers?: readonly string[]
  /** The body is sent as it is, instead of as JSON. */
  binary?: boolean
  /** A POST that changes nothing. */
  readOnly?: boolean
}

/** A parameter that is undefined or '' is omitted. A list in the query repeats its parameter. */
function build(method: Method, template: string, encoding: Encoding, cluster: string, input: object): AdminRequest {
  const { body, ...parameters } = input as Record<string, unknown>
  const headers: Record<string, string> = {}
  const query: string[] = []
  for (const [name, given] of Object.entries(parameters)) {
    if (template.includes(`{${name}}`)) continue
    const values = ([given].flat() as Value[]).filter((value) => value !== undefined && value !== '').map(String)
    for (const value of values) {
      if (encoding.headers?.includes(name)) headers[name] = value
      else query.push(`${name}=${encodeURIComponent(value)}`)
    }
  }
  const route = template.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(parameters[name] as string))
  const search = query.length > 0 ? '?' + query.join('&') : ''
  const path = `clusters/${encodeURIComponent(cluster)}/v1${route}${search}`
  return encoding.binary ? { method, path, headers, raw: body as Call['raw'] } : { method, path, headers, body }
}

/** Whether a request can change something. An upload is excluded, because a node stores no response for it. */
function isAction(method: Method, { binary, readOnly }: Encoding, body: unknown): boolean {
  const isDryRun = isObject(body) && body.dry_run === true
  return method !== 'GET' && !binary && !readOnly && !isDryRun
}

function create(method: Method, template: string, encoding: Encoding = {}): Buildable<object> {
  const request = (cluster: string, input: object = {}): AdminRequest => build(method, template, encoding, cluster, input)
  const send = (cluster: string, input?: object, { as, signal, headers }: Options & { as?: keyof Formats } = {}): Promise<unknown> => {
    const { path, ...built } = request(cluster, input)
    const how: Call = { ...built, headers: { ...built.headers, ...headers }, signal, as: as === 'json' ? undefined : as }
    return isAction(method, encoding, built.body) ? act(cluster, path, how) : call(path, how)
  }
  return Object.assign(send, { request })
}

type Declare = Parameters<typeof create>

export const operation = create as <In, Out>(...declaration: Declare) => Operation<In, Out>
export const rawOperation = create as <In>(...declaration: Declare) => RawOperation<In>
