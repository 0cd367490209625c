// The buttons that connect a mailbox at Microsoft 365 or Google.
import { Button } from '@mantine/core'
import { lazy, type ReactNode, Suspense, useState } from 'react'
import { getAt } from '../../../api/pointer'
import type { Cluster, MailboxConnection } from '../../../api/types'
import { t } from '../../../text'

const MailboxDialog = lazy(() => import('./MailboxDialog'))

export type Provider = 'microsoft' | 'google'

export interface MailboxProps {
  cluster: Cluster
  /** The type of connection that the user has asked for. Without it, both are proposed. */
  type?: 'smtp' | 'imap' | undefined
  onSaved: (connections: MailboxConnection[]) => void
}

const providers: readonly Provider[] = ['microsoft', 'google']

export function Providers(props: MailboxProps): ReactNode {
  const [chosen, setChosen] = useState<Provider>()
  return (
    <>
      {props.type && <span className="quiet small">{t('mailbox.offer')}</span>}
      {providers.map((one): ReactNode => <Button key={one} variant="default" size="sm" px="sm" data-provider={one} onClick={(): void => setChosen(one)}>{t(`mailbox.provider.${one}`)}</Button>)}
      {chosen && <Suspense><MailboxDialog {...props} provider={chosen} onClose={(): void => setChosen(undefined)} /></Suspense>}
    </>
  )
}

/** Offers the providers in the form of a new SMTP or IMAP connection. */
export function MailboxOffer({ spec, ...props }: MailboxProps & { spec: unknown }): ReactNode {
  const type = getAt(spec, ['type'])
  return (type === 'smtp' || type === 'imap') && <div className="row wrap mailbox-offer"><Providers {...props} type={type} /></div>
}
