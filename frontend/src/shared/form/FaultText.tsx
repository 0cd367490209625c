// A validation error in the words of its form.
import type { ReactNode } from 'react'
import { ServerText } from '../ui/Cause'
import { faultSentence, type Stated } from '../ui/faults'
import { readable } from '../ui/readable'
import type { Fault } from './check'
import { findField, withTitles } from './helpText'
import type { Field } from './model'
import { faultTitle } from './titles'

type Scope = readonly (readonly Field[])[]

/** The sentence of a validation error, with the server's text under Details. `scope` has the fields of the enclosing objects. */
export function FaultMessage({ of, scope }: { of: Stated; scope: Scope }): ReactNode {
  const context = { titleOf: (setting: string) => settingTitle(scope, setting), reword: (text: string) => withTitles(readable(text), scope) }
  return <ServerText text={of.message} reword={() => faultSentence(of, context)} />
}

/** The label of KEY or KEY=VALUE, if the form has that field. */
function settingTitle(scope: Scope, setting: string): string | undefined {
  const [key = '', value] = setting.split('=')
  const field = findField(scope, key)
  if (!field || value === undefined || value === 'true') return field?.title
  return `${field.title}: ${field.labels?.get(value) ?? value}`
}

/** A validation error away from its field. */
export function FaultText({ fields, of }: { fields: readonly Field[]; of: Fault }): ReactNode {
  const { pointer } = of
  const siblings = findField([fields], pointer.split('/').slice(1, -1).join('.'))?.fields ?? []
  return <>{pointer.startsWith('/') && <strong>{faultTitle(fields, pointer)}: </strong>}<FaultMessage of={of} scope={[siblings, fields]} /></>
}
