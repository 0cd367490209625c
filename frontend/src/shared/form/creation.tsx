// Creates a referenced definition without leaving the form that refers to it.
import { type ComponentType, createContext, createElement, type ReactNode, Suspense, useContext, useState } from 'react'
import { may, writerOf } from '../../api/role'
import type { Cluster } from '../../api/types'

export interface Creation {
  cluster: Cluster
  kind: string
  /** The suitable types. Without them, every type is offered. A connection asks which of several; other kinds propose the first. */
  types?: readonly string[] | undefined
  /** Further initial settings. */
  preset?: object | undefined
  /** The name of what refers to the new definition, from which its name is proposed. */
  owner: string
  onCreated: (name: string) => void
}

export type CreationProps = Creation & { onClose: () => void }

/** The dialog belongs to the definitions screen, which other screens cannot import. */
export const CreationDialog = createContext<ComponentType<CreationProps> | undefined>(undefined)

/** A button that opens the dialog. Users who may not create the definition see nothing. */
export function CreateButton({ label, children, ...creation }: Creation & { label?: string; children: ReactNode }): ReactNode {
  const dialog = useContext(CreationDialog)
  const [open, setOpen] = useState(false)
  if (!dialog || !may(creation.cluster, writerOf(creation.kind))) return null
  return (
    <>
      <button type="button" className="link small" aria-label={label} aria-haspopup="dialog" onClick={() => setOpen(true)}>{children}</button>
      {open && <Suspense fallback={null}>{createElement(dialog, { ...creation, onClose: () => setOpen(false) })}</Suspense>}
    </>
  )
}
