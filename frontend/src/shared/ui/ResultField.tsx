// The result with which an operation is settled. It asks for JSON only if a result is needed.
import { Checkbox, Textarea } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { t } from '../../text'

/** The value of a field that the user has not opened. */
export const noResult = 'null'

interface Props {
  required: boolean
  help: string
  value: string
  invalid: boolean
  onChange: (json: string) => void
}

export function ResultField({ required, help, value, invalid, onChange }: Props): ReactNode {
  const [wanted, setWanted] = useState(false)
  const toggle = (checked: boolean) => {
    setWanted(checked)
    onChange(checked ? '' : noResult)
  }
  return (
    <>
      {!required && <Checkbox mb="sm" label={t('outcomes.result.enter')} description={t('outcomes.result.enter.help')} checked={wanted} onChange={(event) => toggle(event.currentTarget.checked)} />}
      {(required || wanted) && (
        <Textarea
          label={t('outcomes.result')} description={help} rows={4} mb="sm" spellCheck={false} classNames={{ input: 'mono' }} data-autofocus
          value={value} onChange={(event) => onChange(event.currentTarget.value)} error={invalid && t('outcomes.result.invalid')}
        />
      )}
    </>
  )
}
