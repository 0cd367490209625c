import { createContext } from 'react'

/** A credential that the screen has just created and shown, so that the send dialog need not ask for it. */
export const KnownSecret = createContext<{ name: string; secret: string } | undefined>(undefined)
