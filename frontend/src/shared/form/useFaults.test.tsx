import { act, type ReactNode } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import type { Fault } from './check'
import { fieldsOf } from './model'
import { useFaults } from './useFaults'

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true })

const text = { type: 'string' }
const fields = fieldsOf({ properties: { type: text, grant: text, url: { ...text, 'x-when': { field: 'type', in: ['http'] } }, user: { type: 'object', properties: { name: text } } } })
const found: Fault[] = [
  { pointer: '', message: 'whole' },
  { pointer: '/url', message: 'url' },
  { pointer: '/user/name', message: 'user', cause: { code: 'setting_required_with', params: { other: 'grant=password' } } },
]

function Form({ spec }: { spec: object }): ReactNode {
  const [faults, setFaults] = useFaults(fields, { spec })
  return <button type="button" onClick={() => setFaults(found)}>{faults.map((one) => one.message).join()}</button>
}

it.each([
  [{}, 'whole,url,user'], [{ url: 'https://erp.example' }, 'user'], [{ type: 'sql' }, 'user'], [{ grant: 'jwt_bearer' }, 'url'], [{ user: { name: 'ann' } }, 'url'],
])('after the change %o, the errors are %s', (change, want) => {
  const spec = { type: 'http', grant: 'password' }
  const box = document.createElement('div')
  const root = createRoot(box)
  act(() => root.render(<Form spec={spec} />))
  act(() => box.querySelector('button')?.click())
  act(() => root.render(<Form spec={{ ...spec, ...change }} />))
  expect(box.textContent).toBe(want)
  act(() => root.unmount())
})
