import { expect, it } from 'vitest'
import { growth } from './growth'

it('compares only with an earlier value', () => {
  expect([growth(15, 10), growth(5, 10), growth(5, 0), growth(5, undefined)]).toEqual([0.5, -0.5, undefined, undefined])
})
