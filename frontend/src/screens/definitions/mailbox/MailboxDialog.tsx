// Connects a mailbox. The cluster has the presets and decides the next step; the dialog stores no draft.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, type SyntheticEvent, useEffect, useRef, useState } from 'react'
import { problemOf } from '../../../api/http'
import * as api from '../../../api/operations'
import type { Cause, Mailbox, MailboxConnection, MailboxResult } from '../../../api/types'
import { useConsent } from '../../../shared/health/consent'
import { ConsentWaiting } from '../../../shared/health/ConsentDialog'
import { Explained } from '../../../shared/ui/Cause'
import { Dialog } from '../../../shared/ui/Dialog'
import { faultSentence } from '../../../shared/ui/faults'
import { notify } from '../../../shared/ui/notice'
import { Failed } from '../../../shared/ui/states'
import { useUnsaved } from '../../../shared/ui/unsaved'
import { t } from '../../../text'
import { type Entered, MailboxFields, mailboxOf, pointers, Registration } from './MailboxFields'
import type { MailboxProps, Provider } from './Providers'

interface Request {
  body: Mailbox
  /** Signs in even if the cluster has a valid sign-in, which may be of the wrong account. */
  again?: boolean
}

export default function MailboxDialog({ cluster, provider, type, onSaved, onClose }: MailboxProps & { provider: Provider; onClose: () => void }): ReactNode {
  const queries = useQueryClient()
  const consent = useConsent(cluster.id)
  const [entered, setEntered] = useState<Entered>({ send: type !== 'imap', receive: type !== 'smtp' })
  useUnsaved(Boolean(entered.address ?? entered.client_id))
  const connect = useMutation({
    gcTime: 0, // the request has the client secret
    mutationFn: async ({ body, again }: Request): Promise<MailboxResult | null> => {
      const result = await api.connectMailbox(cluster.id, { body })
      if (result.state === 'saved' || (result.state === 'test_failed' && !again)) return result
      return (await consent.signIn(result.security)) ? api.connectMailbox(cluster.id, { body }) : null
    },
    onSuccess: async (result: MailboxResult | null): Promise<void> => {
      if (result?.state !== 'saved') return
      await Promise.all(['names', 'definitions'].map((list): Promise<void> => queries.invalidateQueries({ queryKey: ['c', cluster.id, list] })))
      notify(t('mailbox.saved', { names: result.connections.map((one): string => one.name).join(', ') }))
      onSaved(result.connections)
    },
  })
  const body = mailboxOf(provider, entered)
  const allow = (addresses: string[]): void => {
    const changed = { ...entered, allow: [...body.allow ?? [], ...addresses].join(', ') }
    setEntered(changed)
    connect.mutate({ body: mailboxOf(provider, changed) })
  }
  const close = (): void => {
    consent.cancel()
    onClose()
  }
  const problem = connect.error ? problemOf(connect.error) : undefined
  const faultAt = (name: string): string | undefined => {
    const fault = problem?.errors?.find((one): boolean => one.pointer === `/${name}`)
    return fault && faultSentence(fault)
  }
  const testFailed = connect.data?.state === 'test_failed'
  return (
    <Dialog title={t('mailbox.title', { provider: t(`mailbox.provider.${provider}`) })} size={720} closeOnClickOutside={false} closeOnEscape={false} onClose={close}>
      <form className="mailbox-form" noValidate onSubmit={submitting(connect.isPending, (): void => connect.mutate({ body }))}>
        <Registration provider={provider} />
        <fieldset className="mailbox-form" disabled={connect.isPending}>
          <MailboxFields provider={provider} type={type} entered={entered} faultAt={faultAt} onChange={(change): void => setEntered((now): Entered => ({ ...now, ...change }))} />
        </fieldset>
        <ConsentWaiting of={consent} />
        {problem?.diagnosis && !problem.errors ? <Outcome title={t('consent.failed')} cause={problem.diagnosis} text={problem.detail} onAllow={allow} /> : problem && <Failed error={connect.error} placed={pointers} />}
        {testFailed && connect.data?.connections.map((one): ReactNode => <Tested key={one.name} provider={provider} connection={one} onAllow={allow} />)}
        <Buttons progress={consent.address || (connect.error ?? connect.data)}>
          <Button type="submit" loading={connect.isPending}>{t(testFailed ? 'form.testAndSave' : 'consent.signIn')}</Button>
          {testFailed && <Button variant="default" onClick={(): void => connect.mutate({ body, again: true })}>{t('consent.again')}</Button>}
          {testFailed && <Button variant="default" onClick={(): void => connect.mutate({ body: { ...body, save_anyway: true } })}>{t('form.saveAnyway')}</Button>}
          <Button variant="default" onClick={close}>{t('action.cancel')}</Button>
        </Buttons>
      </form>
    </Dialog>
  )
}

const submitting = (busy: boolean, action: () => void) => (event: SyntheticEvent): void => {
  event.preventDefault()
  event.stopPropagation() // the form of a connection can have opened this dialog
  if (!busy) action()
}

/** The buttons stay visible. When there is new progress, the element before them, which shows it, scrolls into view. */
function Buttons({ progress, children }: { progress: unknown; children: ReactNode }): ReactNode {
  const row = useRef<HTMLDivElement>(null)
  useEffect((): void => {
    if (progress) row.current?.previousElementSibling?.scrollIntoView({ block: 'center' })
  }, [progress])
  return <div ref={row} className="row wrap dialog-buttons">{children}</div>
}

type OnAllow = (addresses: string[]) => void

function Outcome({ title, cause, text, onAllow, children }: { title: string; cause: Cause | undefined; text: string | undefined; onAllow: OnAllow; children?: ReactNode }): ReactNode {
  return <div className="box bad" role="alert"><strong>{title}</strong> <Explained cause={cause} text={text} onAllow={onAllow}>{children}</Explained></div>
}

function Tested({ provider, connection: { name, test }, onAllow }: { provider: Provider; connection: MailboxConnection; onAllow: OnAllow }): ReactNode {
  if (test.ok) return <div className="box good" role="status">{t('mailbox.testPassed', { name })}</div>
  return (
    <Outcome title={t('mailbox.testFailed', { name })} cause={test.cause} text={test.error} onAllow={onAllow}>
      {test.step === 'login' && <div>{t(`mailbox.loginHint.${provider}`)}</div>}
    </Outcome>
  )
}
