// Switching the language remounts every screen. The new component renders before the old one unmounts.
import { useEffect, useState } from 'react'
import { currentLanguage, type Language } from '../../../text'

const mounted = new Map<string, { language: Language; value: unknown }>()

/** Like useState, but survives a switch of the language. Only one mounted component may use a name. */
export function useReviewState<T>(name: string, initial: () => T): [T, (next: T) => void] {
  const [language] = useState(currentLanguage)
  const [value, setValue] = useState(() => {
    const previous = mounted.get(name)
    return previous && previous.language !== language ? previous.value as T : initial()
  })
  useEffect(() => {
    mounted.set(name, { language, value })
    return () => { mounted.delete(name) }
  }, [name, language, value])
  return [value, setValue]
}
