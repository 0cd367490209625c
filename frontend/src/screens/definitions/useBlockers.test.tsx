import { act, type ReactNode, useRef } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import { fieldsOf } from '../../shared/form/model'
import { nameFault } from '../../shared/form/useFaults'
import { useBlockers } from './useBlockers'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const fields = fieldsOf({ properties: { certificate: { type: 'string', title: 'Certificate' } } })

function Form({ draft }: { draft: string }): ReactNode {
  const box = useRef<HTMLDivElement>(null)
  const { note, blocks } = useBlockers(fields, draft)
  return (
    <div ref={box}>
      <details data-pointer="/certificate"><input data-unread /></details>
      <button type="button" aria-label="Save" onClick={() => blocks(box.current, [{ pointer: nameFault, message: '' }])} />
      {note}
    </div>
  )
}

it('names the unread input and the faulty fields until the draft changes', () => {
  const box = document.createElement('div')
  const root = createRoot(box)
  act(() => root.render(<Form draft="a" />))
  act(() => box.querySelector('button')?.click())
  expect(box.textContent).toBe('Correct this first, then try again: Certificate, Name')
  expect(box.querySelector('details')?.open).toBe(true)
  act(() => root.render(<Form draft="b" />))
  expect(box.textContent).toBe('')
  act(() => root.unmount())
})
