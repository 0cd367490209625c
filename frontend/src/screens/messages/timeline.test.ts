import { expect, it } from 'vitest'
import type { Span } from '../../api/types'
import { causeOf, timelineOf } from './timeline'

const start = Date.parse('2026-01-02T03:04:05Z')
const span = (id: string, after: number, took: number, more: Partial<Span> = {}): Span => ({ id, message: 'm', node: 'a', kind: 'service', name: id, start: new Date(start + after).toISOString(), took_ms: took, ...more })

it('puts each span below the one within which it happened, in the order of time', () => {
  const { rows, took } = timelineOf([span('late', 60, 20, { parent: 'root' }), span('root', 0, 100), span('early', 10, 30, { parent: 'root' }), span('inner', 20, 10, { parent: 'early' })])
  expect(rows.map((row) => [row.span.id, row.depth, row.left, row.width])).toEqual([['root', 0, 0, 1], ['early', 1, 0.1, 0.3], ['inner', 2, 0.2, 0.1], ['late', 1, 0.6, 0.2]])
  expect(took).toBe(100)
})

it('moves what a node with another clock did into the span that asked for it, with all below it', () => {
  const { rows, took } = timelineOf([span('root', 0, 100), span('hop', 5000, 40, { parent: 'root', node: 'b' }), span('service', 5010, 20, { parent: 'hop', node: 'b' })])
  expect(rows.map((row) => row.after)).toEqual([0, 60, 70])
  expect(took).toBe(100)
})

it('keeps spans whose parent is not there, and those that go round in circles end nothing', () => {
  expect(timelineOf([span('orphan', 0, 5, { parent: 'gone' }), span('self', 1, 1, { parent: 'self' })]).rows.map((row) => row.depth)).toEqual([0, 0])
  expect(timelineOf([]).took).toBe(0)
})

it('lists each span once if IDs are empty or repeated', () => {
  const spans = [span('root', 0, 9), span('', 1, 0), span('', 2, 0), span('inner', 3, 1, { parent: 'root' }), span('inner', 4, 1, { parent: 'root' }), span('leaf', 4, 1, { parent: 'inner' })]
  expect(timelineOf(spans).rows.map((row) => [row.span.id, row.depth])).toEqual([['root', 0], ['inner', 1], ['inner', 1], ['leaf', 2], ['', 0], ['', 0]])
})

it('tells parts of a millisecond apart', () => {
  const { rows } = timelineOf([span('root', 0, 1), span('inner', 0, 0.5, { parent: 'root', start: '2026-01-02T03:04:05.000250Z' })])
  expect(rows[1]?.after).toBeCloseTo(0.25, 2)
})

it('finds where it went wrong first', () => {
  const spans = [span('root', 0, 9, { error: 'a' }), span('service', 1, 7, { parent: 'root', error: 'b' }), span('partner', 2, 5, { parent: 'service', error: 'c' }), span('other', 8, 1, { parent: 'root', message: 'n' })]
  expect(causeOf(spans)?.id).toBe('partner')
  expect(causeOf(spans, 'n')).toBeUndefined()
})
