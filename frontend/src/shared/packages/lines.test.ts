import { describe, expect, it } from 'vitest'
import { diffLines, hunks, linesOf, mergeText } from './lines'
import { within } from '../../testkit'

const signs = (a: string, b: string) => diffLines(a, b).map((line) => line.sign + line.text).join('|')

describe('lines', () => {
  it.each([
    ['a\nb\nc\n', 'a\nb\nc\n', ' a| b| c'],
    ['a\nb\nc\n', 'a\nx\nc\n', ' a|-b|+x| c'],
    ['', 'a\n', '+a'],
    ['a\n', '', '-a'],
    ['a\nb\n', 'b\nc\n', '-a| b|+c'],
    ['a\nb\nc\na\nb\nb\na\n', 'c\nb\na\nb\na\nc\n', undefined],
  ])('%j to %j', (a, b, want) => {
    if (want) expect(signs(a, b)).toBe(want)
    const lines = diffLines(a, b)
    expect(lines.filter((line) => line.sign !== '+').map((line) => line.text)).toEqual(linesOf(a))
    expect(lines.filter((line) => line.sign !== '-').map((line) => line.text)).toEqual(linesOf(b))
  })
  it('holds for texts made by chance', () => {
    let seed = 7
    const random = (n: number) => (seed = (seed * 1103515245 + 12345) % 2147483648) % n
    for (let round = 0; round < 300; round++) {
      const make = () => Array.from({ length: random(12) }, () => 'abc'[random(3)]).join('\n') + '\n'
      const [a, b] = [make(), make()]
      const lines = diffLines(a, b)
      expect(lines.filter((line) => line.sign !== '+').map((line) => line.text)).toEqual(linesOf(a))
      expect(lines.filter((line) => line.sign !== '-').map((line) => line.text)).toEqual(linesOf(b))
    }
  })
  it('is quick with two large texts that share nothing', () => {
    const text = (word: string) => Array.from({ length: 20_000 }, (_, i) => word + i).join('\n')
    expect(within(3000, () => diffLines(text('a'), text('b')))).toHaveLength(40_000)
  })
  it('shows a few lines around and where it leaves some out', () => {
    const text = Array.from({ length: 20 }, (_, i) => `line ${i}`)
    const shown = hunks(diffLines(text.join('\n'), text.with(10, 'new').join('\n')))
    expect(shown.map((line) => line?.sign ?? '…').join('')).toBe('…   -+   …')
    expect(shown[1]?.before).toBe(8)
  })
  it('merges what does not touch', () => {
    const base = 'a\nb\nc\nd\ne\n'
    expect(mergeText(base, 'A\nb\nc\nd\ne\n', 'a\nb\nc\nd\nE\n')).toBe('A\nb\nc\nd\nE\n')
    expect(mergeText(base, 'a\nX\nc\nd\ne\n', 'a\nY\nc\nd\ne\n')).toBeUndefined()
    expect(mergeText(base, 'a\nX\nc\nd\ne\n', 'a\nX\nc\nd\ne\n')).toBe('a\nX\nc\nd\ne\n')
    expect(mergeText(base, base, 'z\n')).toBe('z\n')
    expect(mergeText(base, 'a\nc\nd\ne\n', 'a\nb\nc\nd\n')).toBe('a\nc\nd\n')
  })
})
