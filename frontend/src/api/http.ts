// The one way to the server: fetch below /api, answers as JSON, refusals as ApiError.
import { t } from '../text'
import { readJSON, writeJSON } from './json'
import { isObject } from './pointer'
import type { Problem } from './types'

export class ApiError extends Error {
  /** `fromGateway`: a proxy has responded because the server did not. */
  constructor(readonly problem: Problem, readonly fromGateway = false) {
    super(problem.detail ?? problem.title)
    this.name = 'ApiError'
  }
}

export interface Call {
  method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  body?: unknown
  /** Bytes in place of a JSON body. */
  raw?: ArrayBuffer | Blob // a Blob only outside the desktop window
  /** What to make of a good answer; JSON when it is absent. */
  as?: 'blob' | 'answer'
  headers?: Record<string, string>
  signal?: AbortSignal
}

/** An answer with what its headers tell. */
export interface Answer {
  text: string
  json: unknown
  headers: Headers
}

/** Calls a path below /api. What is no answer of ours becomes an ApiError as well. */
export async function call<T>(path: string, how: Call = {}): Promise<T> {
  return read<T>(await exchange(path, how), how)
}

/** Returns the content of a successful response, and throws the problem of any other. */
export async function read<T>(answer: Response, { as, ...how }: Call): Promise<T> {
  if (!answer.ok) throw await rejection(answer, how.signal)
  if (as === 'blob') return (await whole(answer.blob(), how.signal)) as T
  const text = await whole(answer.text(), how.signal)
  const json = parse(text)
  if (as === 'answer') return { text, json, headers: answer.headers } as T
  // The desktop window ends an aborted response like a complete one.
  const expected = text !== '' || (answer.status !== 204 && answer.headers.get('Content-Type')?.includes('json'))
  if (json === undefined && expected) throw truncated()
  return json as T
}

const truncated = () => new ApiError(problem(0, 'unreachable', t('error.truncated')))

/** Reports a connection that is lost while a body is read. */
async function whole<T>(body: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  try {
    return await body
  } catch (cause) {
    throw signal?.aborted ? cause : truncated()
  }
}

/** The same with the good answer as it comes, not read yet. */
export async function send(path: string, how: Omit<Call, 'as'> = {}): Promise<Response> {
  const answer = await exchange(path, how)
  if (answer.ok) return answer
  throw await rejection(answer, how.signal)
}

/** Returns the response, whatever its status. */
export async function exchange(path: string, { method = 'GET', body, raw, headers, signal }: Omit<Call, 'as'>): Promise<Response> {
  const init: RequestInit = { method, headers: { Accept: 'application/json', ...headers } }
  if (signal) init.signal = signal
  if (body !== undefined) {
    init.body = writeJSON(body)
    init.headers = { ...init.headers, 'Content-Type': 'application/json' }
  }
  if (raw) {
    init.body = raw
    init.headers = { ...init.headers, 'Content-Type': 'application/octet-stream' }
  }
  try {
    return await fetch('/api/' + path, init)
  } catch (cause) {
    if (signal?.aborted) throw cause
    throw new ApiError(problem(0, 'unreachable', t('error.unreachable')))
  }
}

async function rejection(answer: Response, signal: AbortSignal | undefined): Promise<ApiError> {
  const json = parse(await whole(answer.text(), signal))
  const isOurs = isObject(json) && typeof json.code === 'string'
  return new ApiError(readProblem(answer, json), !isOurs && answer.status >= 502)
}

function parse(text: string): unknown {
  try {
    return text === '' ? undefined : readJSON(text)
  } catch {
    return undefined
  }
}

function readProblem(answer: Response, json: unknown): Problem {
  if (!isObject(json) || typeof json.code !== 'string') return problem(answer.status, 'internal', t('error.odd', { status: answer.status }))
  const faults = Array.isArray(json.errors) ? json.errors.filter((one) => isObject(one) && typeof one.pointer === 'string') : []
  return { ...problem(answer.status, json.code, t('error.odd', { status: answer.status })), ...json, status: answer.status, errors: faults }
}

function problem(status: number, code: string, detail: string): Problem {
  return { type: 'about:blank', title: detail, status, code, detail }
}

export function problemOf(error: unknown): Problem {
  if (error instanceof ApiError) return error.problem
  return problem(0, 'internal', error instanceof Error ? error.message : String(error))
}
