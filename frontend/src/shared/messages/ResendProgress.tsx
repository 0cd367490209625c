import { Button, Progress } from '@mantine/core'
import type { Cluster, Message, Resent } from '../../api/types'
import { t, time } from '../../text'
import { traceAt } from '../router/behind'
import { Summarized, WarningsOf } from '../ui/Cause'
import { Dialog } from '../ui/Dialog'
import { most, Rest } from '../ui/Rest'
import { Failed } from '../ui/states'
import { failureSummary } from './cause'
import { Delivered } from './Delivered'
import { FailureReason } from './FailureReason'
import { HeldBack, heldText } from './Held'
import { countsOf, type Sent } from './sendAll'
import type { Resending } from './useResend'
import { OutcomeMark, titleOf } from './words'

/** After an error, the total is not known, and further messages may have been sent. */
export function resultText({ items, error, stopped }: Sent): string {
  const { done, all } = countsOf(items)
  if (error !== undefined) return done > 0 ? t('resend.interrupted.after', { n: done }) : t('resend.interrupted')
  if (all === 0) return t(stopped ? 'resend.stopped' : 'resend.nothing')
  return t('resend.done', { done, n: all })
}

/** The progress and then the results of a resend; nothing before it starts. */
export function ResendProgress({ cluster, of: { sent, total, sendHeld, resume, stop }, onClose }: { cluster: Cluster; of: Resending; onClose: () => void }) {
  if (!sent) return null
  const { failed, refused, skipped, all, waiting } = countsOf(sent.items)
  const finished = all - waiting
  const running = total ? t('resend.progress', { done: finished, n: Math.max(total, finished) }) : t('resend.running')
  const rest = [failed > 0 && t('resend.failed', { n: failed }), refused > 0 && t('resend.refused', { n: refused }), skipped > 0 && t('resend.skipped', { n: skipped }), waiting > 0 && t('resend.waiting', { n: waiting })]
  return (
    <Dialog onClose={onClose} title={t('resend.title')} size="xl" closeOnClickOutside={false}>
      {sent.running && <Progress value={total ? Math.min(100, 100 * finished / total) : 100} striped={!total} aria-label={t('resend.running')} mb="sm" />}
      <p role="status"><strong>{sent.running ? running : resultText(sent)}</strong> {rest.filter(Boolean).join(' ')}</p>
      {!sent.running && failed > 0 && <p>{t('resend.failed.help')}</p>}
      {!sent.running && <HeldBack items={sent.items} onSend={sendHeld} />}
      {sent.error !== undefined && <><Failed error={sent.error} retry={resume} /><p>{t('resend.interrupted.help')}</p></>}
      <ResentItems cluster={cluster} items={[...sent.items.filter((one) => one.outcome !== 'done'), ...sent.items.filter((one) => one.outcome === 'done')]} />
      <div className="row end">
        {sent.running && <Button variant="default" onClick={stop}>{t('resend.stop')}</Button>}
        <Button onClick={onClose}>{t('action.close')}</Button>
      </div>
    </Dialog>
  )
}

/** A result has no error code, so its status identifies the failure of another system. */
function ResultReason({ of }: { of: Resent }) {
  const isOutage = [502, 503, 504].includes(of.status ?? 0) && failureSummary(of) === undefined
  return isOutage ? <Summarized summary={t('failures.unavailable')} text={of.error} /> : <FailureReason of={of} />
}

function Result({ of }: { of: Resent }) {
  if (of.held) return <><OutcomeMark outcome="held" /> {heldText([of])}</>
  return <><OutcomeMark outcome={of.outcome} status={of.status} /> {!(of.delivered && of.outcome === 'skipped') && <ResultReason of={of} />}</>
}

const maxKeys = 3

/** Requests to one channel differ only in their business keys and times. */
function Title({ of }: { of: Message }) {
  const { keys = [], more_keys: unlisted = 0 } = of
  const more = Math.max(keys.length - maxKeys, 0) + unlisted
  const shown = keys.slice(0, maxKeys).map(({ name, value }) => `${name}=${value}`).join(', ')
  return (
    <>
      {titleOf(of)}
      {shown !== '' && <div>{shown} {more > 0 && <span className="quiet">{t('businessKeys.more', { n: more })}</span>}</div>}
      <div className="quiet small">{time(of.at)}</div>
    </>
  )
}

/** The messages of a resend. With `planned`, they are the result of a dry run. */
export function ResentItems({ cluster, items, planned = false }: { cluster: Cluster; items: readonly Resent[]; planned?: boolean }) {
  if (items.length === 0) return null
  return (
    <div className="resent" tabIndex={0} role="group" aria-label={t('place.messages')}>
      <table className="plain">
        <tbody>
          {items.slice(0, most).map(({ message, ...one }) => (
            <tr key={one.id} data-outcome={one.outcome}>
              {planned && <td className="resent-title">{message ? <Title of={message} /> : <code>{one.was}</code>}</td>}
              <td className="resent-service">{one.service ?? '–'}</td>
              <td>
                {planned && one.outcome === 'waiting' ? <div className="quiet">{message && <FailureReason of={message} />}</div> : <Result of={one} />}
                <Delivered of={one} />
                {!one.delivered && <WarningsOf of={one} className="warn-text" />}
              </td>
              {!planned && <td className="resent-trace">{one.cid && <a href={traceAt(cluster.id, one.cid)} title={one.cid}>{t('resend.trace')}</a>}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={items.length} />
    </div>
  )
}
