// ISO date and 24-hour time fields. Native inputs follow the browser's locale and may show AM and PM.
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

/** Returns typed text as YYYY-MM-DD, or '' if it is invalid. */
export const parseDate = (text: string): string => parseTime(`${text.trim()} 00:00`, true).slice(0, 10)

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  withDate?: boolean
  /** A date without a time. */
  dateOnly?: boolean
  /** In the format of parseTime, which is that of the native inputs. */
  value: string
  /** Called on every edit, with '' while the text is invalid. */
  onChange?: (value: string) => void
  /** Called on Enter and on blur if the text is empty or valid and differs from value. */
  onCommit?: (value: string) => void
}

export function TimeInput({ withDate = false, dateOnly = false, value, onChange, onCommit, ...rest }: Props) {
  const [draft, setDraft] = useState<string>()
  const text = draft ?? value.replace('T', ' ')
  const parse = (typed: string) => (dateOnly ? parseDate(typed) : parseTime(typed, withDate))
  const parsed = parse(text)
  const invalid = parsed === '' && text.trim() !== ''
  const [left, setLeft] = useState(false)
  const format = t(dateOnly ? 'time.format.date' : withDate ? 'time.format.dateTime' : 'time.format.time')
  const commit = () => {
    setLeft(invalid)
    if (invalid) return
    setDraft(undefined)
    if (parsed !== value) onCommit?.(parsed)
  }
  const edit = (next: string) => {
    setDraft(next)
    onChange?.(parse(next))
  }
  return (
    <TextInput
      placeholder={format} error={left && invalid && t('time.format', { format })} autoComplete="off" {...rest} value={text}
      onChange={(event) => edit(event.currentTarget.value)} onBlur={commit} onKeyDown={(event) => { if (event.key === 'Enter') commit() }}
    />
  )
}
