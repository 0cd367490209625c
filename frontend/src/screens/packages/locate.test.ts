import { expect, it } from 'vitest'
import { locate } from './locate'

it.each([
  ['an unchanged file', 'a\nfail()\nb', 2],
  ['lines inserted above', 'x\ny\na\n  fail()\nb', 4],
  ['the nearest of equal lines', 'x\ny\nfail()\nz\nz\nfail()', 3],
  ['a changed line', 'a\nsucceed()\nb', undefined],
])('locates the failing line in %s', (_, after, want) => {
  expect(locate('a\nfail()\nb', after, 2)).toBe(want)
})
