import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import { Obstacles } from './Obstacles'

test('a reason appears once, with its members', () => {
  const members = ['it is full', '', 'it is full'].map((obstacle, i) => ({ name: `n${i}`, id: String(i), witness: false, version: '', platform: '', obstacle }))
  const html = renderToStaticMarkup(<Obstacles members={members} />)
  expect(html).toContain('n0, n2')
  expect(html.match(/it is full/g)).toHaveLength(1)
})
