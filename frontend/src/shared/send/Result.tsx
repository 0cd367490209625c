// What became of a message that the dialog sent.
import { type ReactNode, useEffect, useRef } from 'react'
import { problemOf } from '../../api/http'
import { readJSON, writeJSON } from '../../api/json'
import { sees } from '../../api/role'
import type { Cluster, SentMessage } from '../../api/types'
import { optionalText, t } from '../../text'
import { messagesAt, traceAt } from '../router/behind'
import { Failed } from '../ui/states'
import { decoded } from './message'

/** Indents JSON, and returns any other text unchanged. */
export function indented(text: string): string {
  try {
    return /^[[{]/.test(text) ? writeJSON(readJSON(text), 2) : text
  } catch {
    return text
  }
}

export function Unsent({ error }: { error: unknown }): ReactNode {
  const { code, status, detail } = problemOf(error)
  const text = status === 404 || status === 405 ? t('send.older') : optionalText(`send.problem.${code}`)
  if (text === undefined) return <Failed error={error} />
  return <div className="box bad" role="alert"><p>{text}</p><details><summary>{t('send.details')}</summary>{detail}</details></div>
}

interface Props {
  cluster: Cluster
  channel: string
  sent: SentMessage
  renderOutcome: ((sent: SentMessage) => ReactNode) | undefined
}

export function Result({ cluster, channel, sent, renderOutcome }: Props): ReactNode {
  const { status, file, cid } = sent
  const box = useRef<HTMLDivElement>(null)
  useEffect(() => { box.current?.scrollIntoView({ block: 'nearest' }) }, [])
  const failed = (status ?? 0) >= 400
  const title = file ? t('send.written', { name: file }) : status ? t(failed ? 'send.failed' : 'send.accepted', { status: String(status) }) : t('send.published')
  const response = sent.response && <pre tabIndex={0} aria-label={t('send.response')}>{indented(decoded(sent.response))}{sent.truncated && '…'}</pre>
  return (
    <div ref={box} className={failed ? 'box bad' : 'box'} role="status">
      <strong>{title}</strong>
      {failed && <p>{optionalText(`send.status.${status}`) ?? t('send.status.other')}</p>}
      {failed ? response && <details><summary>{t('send.details')}</summary>{response}</details> : renderOutcome?.(sent) ?? response}
      {sees(cluster, 'support') && (cid
        ? <p><a href={traceAt(cluster.id, cid)}>{t('send.trace')}</a></p>
        : !renderOutcome && <p><a href={messagesAt(cluster.id, { channel })}>{t('send.messages')}</a></p>)}
    </div>
  )
}
