import { optionalText } from '../../../text'
import { useEditing } from './context'

/** Returns the usual words for a path into an EDI message, or for one of its codes. */
export function useTerms(): (path: string, code?: string) => string | undefined {
  const terms = useEditing().draft.preview?.terms
  return (path, code) => {
    const name = /([A-Z][A-Z\d]{1,2}(-[\d.]+)?)(\[\])?$/.exec(path)?.[1]
    const term = name && terms?.[code === undefined ? name : `${name}=${code}`]
    return term ? optionalText(`builder.term.${term}`) : undefined
  }
}
