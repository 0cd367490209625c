import { expect, it } from 'vitest'
import { versionChanges, withShortHashes } from './versions'

const updated = (name: string, before: string, after: string) => ({ kind: 'service', name, diff: [{ pointer: '/hash', before, after }] })
const created = (name: string, inPackage: string, after: string) => ({ kind: 'service', name, diff: [{ pointer: '/hash', after }, { pointer: '/package', after: inPackage }] })
const deleted = (name: string, inPackage: string, before: string) => ({ kind: 'service', name, diff: [{ pointer: '/hash', before }, { pointer: '/package', before: inPackage }] })

it('reports a package once, whichever of its services are added, changed or deleted', () => {
  expect(versionChanges([created('new', 'p', '2'), updated('a', '1', '2'), deleted('old', 'p', '1'), created('q', 'q', '9')])).toEqual([
    { before: { hash: '1', services: ['a', 'old'] }, after: { hash: '2', services: ['new', 'a'] } },
    { after: { hash: '9', services: ['q'] } },
  ])
})

it('finds the previous version of a package whose only service was renamed', () => {
  expect(versionChanges([created('new', 'p', '2'), deleted('other', 'q', '7'), deleted('old', 'p', '1')])[0]?.before?.hash).toBe('1')
})

it('ignores settings, deleted packages and other kinds', () => {
  expect(versionChanges([{ kind: 'service', name: 'a', diff: [{ pointer: '/timeout', after: '1s' }] }, deleted('b', 'p', '1'), { ...updated('c', '1', '2'), kind: 'job' }])).toEqual([])
})

it('abbreviates only the hash of a service', () => {
  const change = updated('a', 'a'.repeat(64), 'b'.repeat(64))
  expect(withShortHashes(change)).toEqual([{ pointer: '/hash', before: 'a'.repeat(12), after: 'b'.repeat(12) }])
  expect(withShortHashes({ ...change, kind: 'job' })).toEqual(change.diff)
})
