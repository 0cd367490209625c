import { TextInput } from '@mantine/core'
import { t } from '../../text'

interface Props {
  value: string
  label?: string
  error?: string | undefined
  autoFocus?: boolean
  onChange: (value: string) => void
}

/** Accepts a code or a recovery code of the account's current second factor. */
export function CodeInput({ label = t('factor.code'), onChange, ...rest }: Props) {
  return <TextInput required label={label} description={t('factor.code.help')} autoComplete="one-time-code" spellCheck={false} {...rest} onChange={(event) => onChange(event.currentTarget.value)} />
}
