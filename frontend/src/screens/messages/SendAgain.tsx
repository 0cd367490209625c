// Sends messages again: first says which and with which code, then what became of each.
import { Button, Checkbox, Progress, SegmentedControl } from '@mantine/core'
import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import type { Cluster, MessageQuery, Resend, Resent } from '../../api/types'
import { traceAt } from '../../shared/router/behind'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { Missing } from '../../shared/ui/Missing'
import { most, Rest } from '../../shared/ui/Rest'
import { Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { optionsOf } from '../../shared/messages/filter'
import { resend } from './queries'
import { countsOf, newKey, sendAll, type Sent } from '../../shared/messages/sendAll'
import { OutcomeMark } from '../../shared/messages/words'

interface Props {
  cluster: Cluster
  /** Either these, or all that the query selects. */
  ids?: string[]
  query?: MessageQuery
  onClose: () => void
}

export function SendAgain({ cluster, ids, query, onClose }: Props) {
  const [version, setVersion] = useState('now')
  const [repeat, setRepeat] = useState(false)
  const [sent, setSent] = useState<Sent>()
  const stopped = useRef(false)
  const queries = useQueryClient()
  useEffect(() => {
    stopped.current = false
    return () => { stopped.current = true }
  }, [])
  const [key] = useState(newKey)
  const of: Resend = { ...(ids ? { ids } : { query: query ?? {} }), key, version }
  const plan = useQuery({ queryKey: ['resend', cluster.id, of], gcTime: 0, staleTime: Infinity, retry: false, queryFn: ({ signal }) => resend(cluster, { ...of, dry_run: true }, signal) })
  const repeats = plan.data?.items.filter((one) => one.resolved && one.outcome === 'waiting') ?? []
  const omitted = repeat ? [] : repeats.map((one) => one.id)
  const chosen = ids?.filter((id) => !omitted.includes(id))
  const start = () => void sendAll((body) => resend(cluster, body), { ...of, ...(chosen && { ids: chosen }) }, setSent, () => stopped.current).then(() => queries.invalidateQueries({ queryKey: ['c', cluster.id] }))
  if (sent) return <Results cluster={cluster} sent={sent} onStop={() => { stopped.current = true }} onClose={onClose} />
  const counts = countsOf(plan.data?.items ?? [])
  const able = counts.waiting - omitted.length
  const before = counts.all - counts.waiting - counts.skipped
  const blocked = !ids && omitted.length > 0 // a query cannot omit single messages
  return (
    <Confirm
      title={t('resend.title')} action={t('resend.go')} calm size="xl" ready={!blocked && (able > 0 || !!plan.data?.next)} onConfirm={start} onClose={onClose}
      aside={<CopyCommand cluster={cluster} words={['messages', 'resend', ...(chosen ?? optionsOf(query ?? {})), version === 'then' && '--then']} />}
    >
      <p>{t('resend.help')}</p>
      <SegmentedControl aria-label={t('resend.version')} value={version} onChange={setVersion} data={[{ value: 'now', label: t('resend.now') }, { value: 'then', label: t('resend.then') }]} mb="sm" />
      <Shown of={plan} isNew>
        {({ items, next, coverage }) => (
          <>
            <Missing coverage={coverage} />
            {repeats.length > 0 && (
              <div className="box warn" role="alert">
                <strong>{t('resend.repeats', { n: repeats.length })}</strong> {t('resend.repeats.help')}
                <Checkbox mt="xs" label={t('resend.anyway')} checked={repeat} onChange={(event) => setRepeat(event.currentTarget.checked)} />
              </div>
            )}
            <p><strong>{t(next ? 'resend.first' : 'resend.count', { n: able })}</strong> {before > 0 && t('resend.before', { n: before })} {counts.skipped > 0 && t('resend.skipped', { n: counts.skipped })}</p>
            <Items cluster={cluster} items={items} planned />
          </>
        )}
      </Shown>
    </Confirm>
  )
}

function Results({ cluster, sent, onStop, onClose }: { cluster: Cluster; sent: Sent; onStop: () => void; onClose: () => void }) {
  const { done, failed, refused, skipped, all, waiting } = countsOf(sent.items)
  return (
    <Dialog onClose={onClose} title={t('resend.title')} size="xl">
      {sent.running && <Progress value={100} striped animated aria-label={t('resend.running')} mb="sm" />}
      <p role="status"><strong>{sent.running ? t('resend.running') : t('resend.done', { done, n: all })}</strong> {[failed > 0 && t('resend.failed', { n: failed }), refused > 0 && t('resend.refused', { n: refused }), skipped > 0 && t('resend.skipped', { n: skipped }), waiting > 0 && t('resend.waiting', { n: waiting })].filter(Boolean).join(' ')}</p>
      {sent.error !== undefined && <Failed error={sent.error} />}
      <Items cluster={cluster} items={sent.items} />
      <div className="row end" style={{ marginTop: 16 }}>
        {sent.running && <Button variant="default" onClick={onStop}>{t('resend.stop')}</Button>}
        <Button onClick={onClose}>{t('action.close')}</Button>
      </div>
    </Dialog>
  )
}

function Items({ cluster, items, planned = false }: { cluster: Cluster; items: readonly Resent[]; planned?: boolean }) {
  if (items.length === 0) return null
  return (
    <div className="resent">
      <table className="plain">
        <tbody>
          {items.slice(0, most).map((one) => (
            <tr key={one.id} data-outcome={one.outcome}>
              <td>{one.service ?? '–'}</td>
              <td>{planned && one.outcome === 'waiting' ? <code>{one.was}</code> : <OutcomeMark outcome={one.outcome} status={one.status} />}</td>
              <td>{one.error} {one.warning && <span className="warn-text">{one.warning}</span>}</td>
              <td>{one.cid && <a className="mono" href={traceAt(cluster.id, one.cid)}>{one.cid}</a>}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={items.length} />
    </div>
  )
}
