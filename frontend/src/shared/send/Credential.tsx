import { PasswordInput, Select } from '@mantine/core'
import type { ReactNode } from 'react'
import { t } from '../../text'
import { isTyped } from './message'
import type { Destination } from './queries'

export interface TypedCredential {
  /** The name of the security definition. */
  security: string
  secret: string
}

/** Asks for the credential of one of a channel's security definitions. */
export function Credential({ all, value, onChange }: { all: Destination['security']; value: TypedCredential; onChange: (next: TypedCredential) => void }): ReactNode {
  const { security, secret } = value
  const chosen = all.find(({ name }) => name === security)
  if (!chosen) return <div className="box warn">{t('send.untyped')}</div>
  const { type = 'basic', username = '' } = chosen
  const names = all.filter(isTyped).map(({ name }) => name)
  return (
    <>
      {names.length > 1 && <Select label={t('send.security')} allowDeselect={false} data={names} value={security} onChange={(name) => onChange({ security: name ?? '', secret: '' })} />}
      <PasswordInput
        label={type === 'basic' ? t('send.password', { name: username }) : t(type === 'apikey' ? 'send.key' : 'send.token')} description={t('send.secret')}
        autoComplete="off" value={secret} onChange={(event) => onChange({ security, secret: event.currentTarget.value })}
      />
    </>
  )
}
