import { expect, it } from 'vitest'
import type { FiguresPoint, Revision } from '../../api/types'
import { momentText, rateUnit } from './format'
import { markersOf, trafficOf } from './traffic'

const at = (seconds: number) => new Date(seconds * 1000).toISOString()
const point = (seconds: number, count: number): FiguresPoint => ({ at: at(seconds), count, failed: 0, refused: 0, mean_ms: 0, p50_ms: count && 2, p99_ms: count && 9 })
const revision = (n: number, seconds: number, kind: string, ...names: string[]): Revision => ({ revision: n, at: at(seconds), actor: 'admin', changes: names.map((name) => ({ op: 'update', kind, name, version: 2 })) })

it.each([1, 15, 59])('steady traffic stays level %i s into the last interval', (elapsed) => {
  const { requests } = trafficOf({ points: [point(0, 120), point(60, 2 * elapsed)], to: at(60 + elapsed) }, true)
  expect(requests[0]).toBe(2)
  expect(requests[1]).toBeCloseTo(2)
})

it('does not extrapolate the first second of an interval', () => {
  expect(trafficOf({ points: [point(0, 0), point(60, 6)], to: at(61) }, true).requests).toEqual([0, 0.1])
})

it('divides partial intervals of a past range by their own length', () => {
  expect(trafficOf({ points: [point(240, 60), point(300, 300), point(600, 120)], to: at(720) }, false).requests).toEqual([1, 1, 1])
})

it('has gaps in the latency where there were no requests', () => {
  expect(trafficOf({ points: [point(0, 1), point(60, 0)], to: at(120) }, false)).toMatchObject({ median: [2, null], p99: [9, null], edges: [0, 60_000, 120_000] })
  expect(trafficOf({ to: at(120) }, true).edges).toEqual([])
})

it('merges close revisions into the marker of the deployment, and links to their diff', () => {
  const hour = Array.from({ length: 61 }, (_, i) => i * 60_000)
  const revisions = [revision(9, 3600, 'job', 'late'), revision(8, 670, 'channel', 'in'), revision(7, 600, 'service', 'a', 'b', 'c', 'd', 'e'), revision(6, 59, 'job', 'nightly')]
  expect(markersOf('id', hour, revisions)).toEqual([
    { at: 600_000, major: true, lines: [`${momentText(600_000)}: admin deployed a, b, c and 2 more`, `${momentText(670_000)}: admin changed in`], href: '#/c/id/history/compare?from=6&to=8' },
    { at: 59_000, major: false, lines: [`${momentText(59_000)}: admin changed nightly`], href: '#/c/id/history/compare?from=5&to=6' },
  ])
})

it.each([[0, '0/min'], [1 / 3600, '1/h'], [1 / 60, '1/min'], [1.5, '90/min'], [250, '250/s']])('shows %f per second as %s', (rate, text) => {
  const { factor, format } = rateUnit(rate)
  expect(format(rate * factor)).toBe(text)
})
