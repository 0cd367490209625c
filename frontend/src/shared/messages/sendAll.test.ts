import { expect, it } from 'vitest'
import type { Resend, Resent, ResentMessages } from '../../api/types'
import { resultText } from './ResendProgress'
import { countsOf, sendAll, type Sent } from './sendAll'

const coverage = { nodes: 1, of: 1, missing: [] }
const one = (id: string, outcome = 'done'): Resent => ({ id, outcome })

/** Answers request by request, and keeps what was asked. */
function server(...answers: (Partial<ResentMessages> | Error)[]) {
  const asked: Resend[] = []
  const send = (body: Resend) => {
    asked.push(body)
    const answer = answers.shift()
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve({ items: [], coverage, ...answer })
  }
  return { asked, send }
}

const never = () => false

it('goes on until each message had its turn, under one key', async () => {
  const { asked, send } = server({ items: [one('a'), one('b', 'waiting')] }, { items: [one('a'), one('b', 'failed')] })
  const told: number[] = []
  const sent = await sendAll(send, { ids: ['a', 'b'], version: 'now', key: 'k' }, ({ items }) => told.push(items.length), never)
  const body = { ids: ['a', 'b'], version: 'now', key: 'k' }
  expect(asked).toEqual([body, body])
  expect(sent).toEqual({ running: false, items: [one('a'), one('b', 'failed')] })
  expect(countsOf(sent.items)).toMatchObject({ all: 2, done: 1, failed: 1, waiting: 0 })
  expect(told).toEqual([0, 2, 2])
})

it('follows a filter page by page', async () => {
  const { asked, send } = server({ items: [one('a')], next: 'p2' }, { items: [one('b')] })
  const sent = await sendAll(send, { query: { service: 's' } }, () => undefined, never)
  expect(asked.map((body) => body.query)).toEqual([{ service: 's' }, { service: 's', after: 'p2' }])
  expect(sent.items.map((item) => item.id)).toEqual(['a', 'b'])
})

it('keeps what was done when the rest fails, and stops when it is told to', async () => {
  const broken = new Error('gone')
  expect(await sendAll(server({ items: [one('a')], next: 'x' }, broken).send, { query: {} }, () => undefined, never)).toEqual({ running: false, items: [one('a')], error: broken })
  const { asked, send } = server({ items: [one('a')], next: 'x' })
  await sendAll(send, { query: {} }, () => undefined, () => asked.length === 1)
  expect(asked).toHaveLength(1)
})

it.each<[Partial<Sent>, string]>([
  [{ error: new Error('lost') }, 'The resend was interrupted.'],
  [{ error: new Error('lost'), items: [{ id: 'a', outcome: 'done' }] as Sent['items'] }, 'The resend was interrupted. At least 1 message is done.'],
  [{ stopped: true }, 'Stopped before the first message.'],
  [{}, 'No message was left to resend.'],
])('a resend that ends with %j states no total', (sent, text) => {
  expect(resultText({ items: [], running: false, ...sent })).toBe(text)
})
