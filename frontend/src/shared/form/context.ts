import { createContext, type ReactNode, useContext } from 'react'
import type { Path } from '../../api/pointer'

/** What every field of a form shares. */
export interface FormContext {
  spec: unknown
  stored: unknown
  faults: ReadonlyMap<string, string[]>
  /** The warnings of the last review, by pointer. */
  warnings?: ReadonlyMap<string, string[]>
  readOnly: boolean
  /** Lower-case text that limits the form to the matching fields. */
  search?: string
  change: (path: Path, value: unknown) => void
  /** Names of the definitions that a reference may name; undefined while they are read. */
  names: (kind: string) => string[] | undefined
  /** Values to choose from in a field that takes others as well, by its pointer. */
  offers?: Readonly<Record<string, () => string[]>> | undefined
  /** Content that follows a field, by its pointer. */
  after?: Readonly<Record<string, ReactNode>>
  /** Replaces or extends the input of a field, by its pointer. */
  inputs?: Readonly<Record<string, (input: ReactNode) => ReactNode>>
  /** The cluster whose variables fields can use, and the name of the edited definition. */
  variables?: { cluster: string; owner: string }
  /** Address of the definition that a reference names. */
  link?: (kind: string, name: string) => string
  /** Address where a new one is made that the field at a pointer shall name; the draft waits. */
  make?: (kind: string, pointer: string) => string
}

export const FormParts = createContext<FormContext | undefined>(undefined)

export function useForm(): FormContext {
  const context = useContext(FormParts)
  if (!context) throw new Error('a field stands outside of a form')
  return context
}
