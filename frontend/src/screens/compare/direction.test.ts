import { expect, it } from 'vitest'
import type { Cluster } from '../../api/types'
import { proposedPair } from './direction'

const cluster = (name: string, more: Partial<Cluster> = {}): Cluster => ({ id: name, name, state: 'up', signed_in_as: 'ann', ...more }) as Cluster

it.each<[string, Cluster[], string[]]>([
  ['names', [cluster('Production'), cluster('Test')], ['Test', 'Production']],
  ['German names', [cluster('Werk Produktiv'), cluster('Testsystem')], ['Testsystem', 'Werk Produktiv']],
  ['environments before names', [cluster('Test lab', { environment: 'production' }), cluster('b', { environment: 'QA' })], ['b', 'Test lab']],
  ['protection', [cluster('a', { protected: true }), cluster('b')], ['b', 'a']],
  ['a test copy', [cluster('a'), cluster('b', { copy_of: 'a' })], ['b', 'a']],
  ['the last stage before production', [cluster('dev'), cluster('prod'), cluster('other'), cluster('staging')], ['staging', 'prod']],
  ['readable clusters', [cluster('test-1', { state: 'down' }), cluster('prod'), cluster('test-2')], ['test-2', 'prod']],
  ['the order of the list', [cluster('Latest'), cluster('Products')], ['Latest', 'Products']],
])('the direction follows %s', (_, clusters, pair) => {
  expect(proposedPair(clusters)).toEqual(pair)
})

it('retains a chosen side', () => {
  const clusters = [cluster('prod'), cluster('test')]
  expect(proposedPair(clusters, 'prod')).toEqual(['prod', 'test'])
  expect(proposedPair(clusters, undefined, 'test')).toEqual(['prod', 'test'])
})
