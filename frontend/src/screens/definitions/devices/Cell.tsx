import { TextInput } from '@mantine/core'
import { useState } from 'react'
import { useForm } from '../../../shared/form/context'

interface Props {
  label: string
  value: string
  placeholder?: string
  autoFocus?: boolean
  /** Returns why a text is invalid, or ''. */
  check?: (text: string) => string
  onChange: (text: string) => void
}

/** An input that passes on only valid text. Invalid text stays visible and blocks saving. */
export function Cell({ label, value, placeholder = '', autoFocus = false, check, onChange }: Props) {
  const { readOnly } = useForm()
  const [typed, setTyped] = useState<{ text: string; fault: string; over: string }>()
  if (typed?.fault && typed.over !== value) setTyped(undefined)
  const type = (text: string) => {
    const fault = check?.(text.trim()) ?? ''
    setTyped({ text, fault, over: value })
    if (!fault) onChange(text.trim())
  }
  return (
    <TextInput
      aria-label={label} title={value} value={typed?.text ?? value} placeholder={placeholder} readOnly={readOnly} autoFocus={autoFocus} spellCheck={false}
      error={typed?.fault} data-unread={typed?.fault || undefined} onChange={(event) => type(event.currentTarget.value)}
      onFocus={(event) => { if (autoFocus) event.currentTarget.select() }} onBlur={() => { if (!typed?.fault) setTyped(undefined) }}
    />
  )
}
