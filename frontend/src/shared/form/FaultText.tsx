// A validation error away from its field.
import type { ReactNode } from 'react'
import { readable } from '../ui/readable'
import type { Fault } from './check'
import { withTitles } from './helpText'
import type { Field } from './model'
import { pointerTitle } from './titles'

export function FaultText({ fields, of: { pointer, message } }: { fields: readonly Field[]; of: Fault }): ReactNode {
  return <>{pointer.startsWith('/') && <strong>{pointerTitle(fields, pointer)}: </strong>}{withTitles(readable(message), [fields])}</>
}
