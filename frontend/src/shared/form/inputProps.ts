import type { AriaAttributes } from 'react'
import { type Path, pointerOf } from '../../api/pointer'
import type { Field } from './model'

export interface InputProps {
  field: Field
  at: Path
  id: string
  label?: string
}

const above = { position: 'top-start' } as const

/** Opens the suggestions above an input, so that they do not cover the error below it. */
export const suggestions = (faulty: boolean): { comboboxProps?: typeof above } => (faulty ? { comboboxProps: above } : {})

/** The attributes that connect an input with its label, help and errors. */
export function common({ at, id, label }: InputProps, faulty: boolean): AriaAttributes & { 'id': string; 'error': boolean; 'data-input': string } {
  return {
    id,
    'aria-label': label,
    'aria-describedby': label ? undefined : `${id}-help ${id}-fault`,
    'aria-invalid': faulty || undefined,
    error: faulty,
    'data-input': pointerOf(at),
  }
}
