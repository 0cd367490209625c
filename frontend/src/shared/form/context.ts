import { type ComponentType, createContext, type ReactNode, useContext } from 'react'
import { type Path, pointerOf } from '../../api/pointer'
import type { Cluster } from '../../api/types'
import type { Stated } from '../ui/faults'
import type { Placed } from './layout'

/** What every field of a form shares. */
export interface FormContext {
  spec: unknown
  stored: unknown
  faults: ReadonlyMap<string, Stated[]>
  /** The warnings of the last review, by pointer. */
  warnings?: ReadonlyMap<string, Stated[]>
  readOnly: boolean
  /** Lower-case text that limits the form to the matching fields. */
  search?: string
  change: (path: Path, value: unknown) => void
  /** Names of the definitions that a reference may name; undefined while they are read. */
  names: (kind: string, types?: readonly string[]) => string[] | undefined
  /** Values to choose from in a field that takes others as well, by its pointer. */
  offers?: Readonly<Record<string, () => string[]>> | undefined
  /** Content that follows a field, by its pointer. */
  after?: Readonly<Record<string, ReactNode>>
  /** Replaces or extends the input of a field, by its pointer. */
  inputs?: Readonly<Record<string, (input: ReactNode) => ReactNode>>
  /** Replaces a field and those that exclude it, by the pointer of the first. */
  editors?: Readonly<Record<string, ComponentType<{ options: readonly Placed[] }>>> | undefined
  /** The cluster whose variables fields can use, and the name of the edited definition. */
  variables?: { cluster: string; owner: string }
  /** Address of the definition that a reference names. */
  link?: (kind: string, name: string) => string
  /** The cluster in which a referenced definition can be created, and the name of the edited one. */
  creates?: { cluster: Cluster; owner: string }
  /** Distinguishes the IDs of a form in a dialog from those of the form behind it. */
  idPrefix?: string | undefined
}

/** The ID of the input at a path. */
export const inputId = ({ idPrefix = '' }: FormContext, at: Path): string => `${idPrefix}f${pointerOf(at)}`

export const FormParts = createContext<FormContext | undefined>(undefined)

export function useForm(): FormContext {
  const context = useContext(FormParts)
  if (!context) throw new Error('a field stands outside of a form')
  return context
}
