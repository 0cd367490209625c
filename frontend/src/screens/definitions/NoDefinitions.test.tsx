import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it } from 'vitest'
import { NoDefinitions } from './NoDefinitions'

const markup = (name: string): string => renderToStaticMarkup(<NoDefinitions kind={{ name, title: name }} add="Add" />)

it.each([
  ['channel', 'No channels yet'], ['userconfig', 'No Zato user configs yet'], ['redis', 'This cluster uses its built-in Redis'],
])('an empty list of kind %s has an icon and says "%s"', (kind, title) => {
  expect(markup(kind)).toContain(title)
  expect(markup(kind)).toContain('blank-icon')
})

it('suggests no promotion for secrets', () => {
  expect(markup('channel')).toContain('promote')
  expect(markup('secret')).not.toContain('promote')
})
