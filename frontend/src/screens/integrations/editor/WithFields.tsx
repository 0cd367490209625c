import type { ReactNode } from 'react'
import type { IntegrationSourceField } from '../../../api/types'
import { EditingContext, useEditing } from './context'

/** Replaces the fields that the controls inside it offer. */
export function WithFields({ fields, children }: { fields: readonly IntegrationSourceField[]; children: ReactNode }) {
  const editing = useEditing()
  return <EditingContext value={{ ...editing, fields }}>{children}</EditingContext>
}
