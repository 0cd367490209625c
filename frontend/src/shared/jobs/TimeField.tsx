import { TextInput, type TextInputProps } from '@mantine/core'
import { useState } from 'react'
import { t } from '../../text'
import { parseWallTime } from './wallTime'

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  /** `2027-03-28T02:30`, or `02:30` with `timeOnly`. */
  value: string
  timeOnly?: boolean
  /** Receives '' while the text is incomplete or invalid. */
  onChange: (value: string) => void
}

/** A 24-hour time field. The browser's own pickers show AM and PM in some locales. */
export function TimeField({ value, timeOnly = false, onChange, ...props }: Props) {
  const [typed, setTyped] = useState<string>()
  const [left, setLeft] = useState(false)
  const format = t(timeOnly ? 'jobs.format.time' : 'jobs.format.dateTime')
  const invalid = typed !== undefined && parseWallTime(typed, timeOnly) === ''
  return (
    <TextInput
      w={timeOnly ? 80 : 190} {...props} placeholder={format} maxLength={20} value={typed ?? value.replace('T', ' ')}
      error={invalid && left ? format : undefined}
      onChange={({ currentTarget: { value: text } }) => { setTyped(text); setLeft(false); onChange(parseWallTime(text, timeOnly)) }}
      onBlur={() => (invalid && value === '' ? setLeft(true) : setTyped(undefined))}
    />
  )
}
