import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import { RunError } from './RunError'

const markup = (code: string, message: string) => renderToStaticMarkup(<RunError of={{ code, message }} />)

test('a connection’s error is translated, with the original under Details', () => {
  expect(markup('outgoing_failed', 'dial tcp')).toMatch(/^The remote system[^<]*<details.*dial tcp<\/details>$/)
})

test('a service’s own error is shown as it is', () => {
  expect(markup('shop.no_credit', 'no credit')).toBe('no credit')
})
