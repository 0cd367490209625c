import { expect, test } from 'vitest'
import { summaryOf } from './bundled'
import { dependencyFile, mergeFiles } from './files'

test('dependencies are compared by version and import path, not by code', () => {
  const text = JSON.stringify({ format: 1, packages: [{ name: 'zod', version: '4.6.7' }], imports: { 'zod/mini': 'zod@4.6.7/mini.js' }, files: { 'zod@4.6.7/mini.js': { text: 'code' } } })
  expect(summaryOf(text)).toBe('zod 4.6.7\nimport "zod/mini"\n')
  for (const damaged of ['', '{', 'null', '{"packages":1}']) expect(summaryOf(damaged)).toBe('')
})

test('two changes to the dependencies are a conflict, not merged line by line', () => {
  const [base, theirs, mine] = ['a\nb\nc\nd\ne\n', 'A\nb\nc\nd\ne\n', 'a\nb\nc\nd\nE\n'].map((text) => ({ [dependencyFile]: { text }, 'a.ts': { text } }))
  expect(mergeFiles(base!, theirs!, mine!).conflicts).toEqual([dependencyFile])
})
