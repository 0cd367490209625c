// A 24-hour time field. Native time inputs follow the browser's locale and may show AM and PM.
import { TextInput, type TextInputProps } from '@mantine/core'
import { useState } from 'react'
import { t } from '../../text'

/** Normalizes typed text to HH:MM[:SS], preceded by YYYY-MM-DDT if withDate. Returns '' if it is invalid. */
export function parseTime(text: string, withDate: boolean): string {
  const [, date, hour, rest] = /^(?:(\d{4}-\d\d-\d\d)[T ]+)?([01]?\d|2[0-3])((?::[0-5]\d){1,2})$/.exec(text.trim()) ?? []
  if (hour === undefined || withDate !== (date !== undefined)) return ''
  const clock = hour.padStart(2, '0') + rest
  if (date === undefined) return clock
  // Date turns February 30 into a day in March.
  return new Date(date).getUTCDate() === Number(date.slice(8)) ? `${date}T${clock}` : ''
}

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  withDate?: boolean
  /** In the format of parseTime, which is that of the native inputs. */
  value: string
  /** Called on every edit, with '' while the text is invalid. */
  onChange?: (value: string) => void
  /** Called on Enter and on blur if the text is empty or valid and differs from value. */
  onCommit?: (value: string) => void
}

export function TimeInput({ withDate = false, value, onChange, onCommit, ...rest }: Props) {
  const [draft, setDraft] = useState<string>()
  const text = draft ?? value.replace('T', ' ')
  const parsed = parseTime(text, withDate)
  const invalid = parsed === '' && text.trim() !== ''
  const [left, setLeft] = useState(false)
  const format = t(withDate ? 'time.format.dateTime' : 'time.format.time')
  const commit = () => {
    setLeft(invalid)
    if (invalid) return
    setDraft(undefined)
    if (parsed !== value) onCommit?.(parsed)
  }
  const edit = (next: string) => {
    setDraft(next)
    onChange?.(parseTime(next, withDate))
  }
  return (
    <TextInput
      placeholder={format} error={left && invalid && t('time.format', { format })} autoComplete="off" {...rest} value={text}
      onChange={(event) => edit(event.currentTarget.value)} onBlur={commit} onKeyDown={(event) => { if (event.key === 'Enter') commit() }}
    />
  )
}
