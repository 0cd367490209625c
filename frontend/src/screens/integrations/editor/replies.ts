// The rules of the editor for targets that reply to an HTTP request.
import type { IntegrationModel, IntegrationSample } from '../../../api/types'
import { type Draft, moved, put } from './draft'

export const hasReplies = ({ targets }: IntegrationModel): boolean => targets.some((one) => one.reply)

/** Places the target that was appended last. Replies follow all others, and a further one precedes the one without a condition. */
export function withLastTargetPlaced(draft: Draft): Draft {
  const { targets, source } = draft.model
  const last = targets.length - 1
  const isReply = targets[last]?.reply !== undefined
  const place = targets.findIndex((one) => one.reply && (!isReply || !one.when))
  const placed = place < 0 || place === last ? draft : put({ ...draft, targets: moved(draft.targets, last, place) }, ['model', 'targets'], moved(targets, last, place))
  const isHTTP = source.channel !== undefined && (source.channel['transport'] ?? 'http') === 'http'
  return isReply && isHTTP ? put(placed, ['model', 'source', 'channel', 'async'], undefined) : placed
}

/** The path of a new field. It stays in the kind of body that the reply has. */
export function replyPath(name: string, existing: readonly string[]): string {
  if (/^((json|xml|headers)[.[]|text$)/.test(name)) return name
  const root = existing.map((path) => /^xml\.[^.]+/.exec(path)?.[0]).find(Boolean)
  return `${root ?? 'json'}.${name}`
}

/** The path and query parameters that a preview needs, each as its kind and name. */
export function parametersOf(model: IntegrationModel): [string, string][] {
  const path = model.source.channel?.['path']
  const inPath = [...(typeof path === 'string' ? path : '').matchAll(/\{(\w+)/g)].map(([, name]) => `params.${name}`)
  const inQuery = [...JSON.stringify([model.steps, model.targets]).matchAll(/\$meta\.(query\.[\w-]+)/g)].map(([, found = '']) => found)
  return [...new Set([...inPath, ...inQuery])].map((one) => one.split('.') as [string, string])
}

/** Whether a sample has only parameters, as that of a GET request does. */
export const hasOnlyParameters = (sample: IntegrationSample): boolean => Object.keys(sample).every((key) => key === 'meta')
