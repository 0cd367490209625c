// What was done for a message, along one line of time.
import type { Cluster, Span } from '../../api/types'
import { failedSourceAt } from '../../shared/messages/fix'
import { href } from '../../shared/router/router'
import { most, Rest } from '../../shared/ui/Rest'
import { t, took } from '../../text'
import { type Row, timelineOf } from './timeline'
import { failureText, kindText } from '../../shared/messages/words'

export function Timeline({ cluster, cid, spans, missing }: { cluster: Cluster; cid: string; spans: readonly Span[]; missing: number }) {
  const { rows, took: whole } = timelineOf(spans)
  const several = new Set(spans.map((span) => span.node)).size > 1
  return (
    <section aria-labelledby="spans">
      <h2 id="spans">{t('trace.spans')} <span className="quiet small">{took(whole)}</span></h2>
      <ol className="spans">
        {rows.slice(0, most).map((row) => <Line key={row.span.message + row.span.id} cluster={cluster} cid={cid} row={row} several={several} />)}
      </ol>
      <Rest all={rows.length} />
      {missing > 0 && <p className="quiet small">{t('trace.missing', { n: missing })}</p>}
    </section>
  )
}

function Line({ cluster, cid, row: { span, depth, left, width, after }, several }: { cluster: Cluster; cid: string; row: Row; several: boolean }) {
  const to = addressOf(cluster, span)
  const name = span.name || kindText(span.kind)
  return (
    <li data-kind={span.kind} data-bad={!!span.error || undefined}>
      <span className="span-name" style={{ paddingLeft: Math.min(depth, 12) * 14 }} title={`${span.operation ?? kindText(span.kind)} ${span.name}`}>
        {to ? <a href={to}>{name}</a> : name} {span.name && <span className="quiet small">{kindText(span.kind)}</span>}
      </span>
      {several && <span className="quiet small cut">{span.node}</span>}
      <span className="span-track" title={t('trace.after', { after: took(after), took: took(span.took_ms) })}><i style={{ left: `${100 * Math.min(left, 0.995)}%`, width: `${100 * Math.min(width, 1 - left)}%` }} /></span>
      <span className="right small">{took(span.took_ms)}</span>
      {(span.target || span.result) && <span className="span-target small" style={{ paddingLeft: Math.min(depth, 12) * 14 }}><CallDetail span={span} /></span>}
      {span.error && (
        <span className="span-error small" title={span.error}>
          {failureText(span)} {span.place && span.kind === 'service' && <a href={failedSourceAt(cluster.id, span.name, span.place, span.version, cid)}>{span.place}</a>}
        </span>
      )}
    </li>
  )
}

/** The target and result of an outgoing call. */
export const CallDetail = ({ span }: { span: Span }) => <>{span.target && <code>{span.target}</code>}{span.result && <span className="quiet"> → {span.rows === undefined ? span.result : t('trace.rows', { n: span.rows })}</span>}</>

/** Where more is told of what a span was about. */
function addressOf(cluster: Cluster, { kind, name }: Span): string | undefined {
  if (name === '') return undefined
  if (kind === 'service') return href(['c', cluster.id, 'services', name])
  if (kind === 'outgoing') return href(['c', cluster.id, 'd', 'outgoing', name])
  return kind === 'hop' ? href(['c', cluster.id, 'nodes', name]) : undefined
}
