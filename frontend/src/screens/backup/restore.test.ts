import { expect, it } from 'vitest'
import { restoreSteps } from './restore'

const commands = (kind: string) => restoreSteps(kind).map(([, words]) => words.join(' ')).join('\n')

it('restores the same kind of cluster', () => {
  expect(commands('replicated')).toMatch(/restore cluster\.sbx --odb replicated[^]*token create[^]*join TOKEN/)
  expect(commands('postgres')).toMatch(/restore cluster\.sbx --odb DSN[^]*join TOKEN/)
  expect(commands('sqlite')).not.toMatch(/--odb|join/)
})
