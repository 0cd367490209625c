// Holds the errors or warnings of a form's last check, each only while the values that it describes are unchanged.
import { useState } from 'react'
import { getAt, parsePointer } from '../../api/pointer'
import { same } from '../values/diff'
import { type Fault, shownPointers } from './check'
import type { Field } from './model'

/** Place of a fault of the name, which is no field of the spec. */
export const nameFault = '#name'

interface Values {
  spec: unknown
  name?: string
}

/** The field of a fault, and the one that its cause names as KEY or KEY=VALUE. That is a sibling, or in an enclosing object. */
function pathsOf({ pointer, cause }: Fault): string[][] {
  const path = parsePointer(pointer)
  const other = cause?.params?.['other']?.split('=')[0]?.split('.')
  return other ? [path, ...path.map((_, depth) => [...path.slice(0, depth), ...other])] : [path]
}

function isCurrent(fault: Fault, fields: Field[], checked: Values, now: Values): boolean {
  if (fault.pointer === nameFault) return checked.name === now.name
  if (fault.pointer === '' && checked.name !== now.name) return false
  const applies = ({ spec }: Values): boolean => shownPointers(fields, spec).includes(fault.pointer)
  return applies(checked) === applies(now) && pathsOf(fault).every((path) => same(getAt(checked.spec, path), getAt(now.spec, path)))
}

/** Returns the current faults, and a function that replaces them with those of the present values. */
export function useFaults(fields: Field[], now: Values): [Fault[], (found: Fault[]) => void] {
  const [last, setLast] = useState<{ found: Fault[]; checked: Values }>()
  return [last?.found.filter((fault) => isCurrent(fault, fields, last.checked, now)) ?? [], (found) => setLast({ found, checked: now })]
}
