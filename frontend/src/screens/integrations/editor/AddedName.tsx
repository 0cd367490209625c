import { useState } from 'react'
import { useEditing, useSetting } from './context'
import { type Bound, Text } from './controls'
import { addedNames } from './responses'

/** The name of a field that a step or a response adds. Its uses follow whenever the name is valid and unique. */
export function AddedName({ each, ...bound }: Bound & { each?: string | undefined }) {
  const { draft: { model }, edit } = useEditing()
  const [name = '', set] = useSetting<string>(bound.at)
  const [lastValid, setLastValid] = useState<string>()
  const used = ['meta', 'rows', 'parent', ...addedNames(model)]
  const path = (one: string) => `${each ? `${each}.` : ''}$${one}`.replace(/^\$rows\[\]\./, '')
  const rename = (next: string) => {
    const from = lastValid ?? name
    const isValid = /^[A-Za-z][\w-]*$/.test(next) && !used.includes(next)
    const isShared = used.filter((one) => one === from).length > (from === name ? 1 : 0)
    set(next)
    setLastValid(isValid ? undefined : from)
    if (isValid && !isShared) edit((now) => ({ ...now, renames: [...now.renames, { from: path(from), to: path(next) }] }))
  }
  return <Text {...bound} onChange={rename} />
}
