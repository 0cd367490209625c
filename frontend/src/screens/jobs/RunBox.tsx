// All that the ledger knows of a run.
import { Button } from '@mantine/core'
import { type ReactNode, useEffect, useRef } from 'react'
import { writeJSON } from '../../api/json'
import { may } from '../../api/role'
import type { Cluster, Run } from '../../api/types'
import { href, replace } from '../../shared/router/router'
import { Cid } from '../../shared/ui/Cid'
import { Shown } from '../../shared/ui/states'
import { Ago, At } from '../../shared/ui/time'
import { number, t, took } from '../../text'
import type { Ask } from './Acts'
import { useRun } from './queries'
import { Reason } from './Reason'
import { isOpen, originText, RunMark } from './words'

export function RunBox({ cluster, id, ask, close }: { cluster: Cluster; id: string; ask: Ask; close: string }) {
  const run = useRun(cluster, id)
  const box = useRef<HTMLElement>(null)
  const there = run.data !== undefined
  useEffect(() => { if (there) box.current?.scrollIntoView({ block: 'nearest' }) }, [there])
  return (
    <article className="box run-box" ref={box} data-run={run.data?.state} aria-label={t('jobs.oneRun')}>
      <Shown of={run}>
        {(one) => (
          <>
            <div className="row wrap">
              <strong className="grow"><RunMark state={one.state} /> {one.reason && <span className="reason-text"><Reason cluster={cluster} run={one} /></span>}</strong>
              {isOpen(one) && may(cluster, 'operator') && <Button variant="light" color="red" onClick={() => ask({ act: 'cancel', run: one })}>{t('jobs.cancel')}</Button>}
              <Button variant="default" onClick={() => replace(close)}>{t('action.close')}</Button>
            </div>
            <Facts cluster={cluster} run={one} />
            <Text title={t('jobs.payload')} text={one.payload === undefined || one.payload === null ? '' : writeJSON(one.payload, 2)} />
            <Text title={t('jobs.output', { size: number(one.output_size ?? 0) })} text={one.output ?? ''} />
            {one.withheld && <p className="quiet small">{t(one.withheld === 'role' ? 'jobs.withheld.role' : 'jobs.withheld.settings')}</p>}
          </>
        )}
      </Shown>
    </article>
  )
}

function Facts({ cluster, run }: { cluster: Cluster; run: Run }) {
  const fact = (name: string, value: ReactNode) => <><dt>{name}</dt><dd>{value}</dd></>
  return (
    <dl className="facts">
      {fact(t('jobs.planned'), <><At at={run.planned} /> <span className="quiet"><Ago at={run.planned} /></span></>)}
      {run.started && fact(t('jobs.started'), <><At at={run.started} /> <span className={run.late ? 'warn-text' : 'quiet'}>{t('jobs.began', { took: took(run.delay_ms ?? 0) })}</span></>)}
      {run.finished && fact(t('jobs.finished'), <><At at={run.finished} /> {run.started && <span className="quiet">{t('jobs.after', { took: took(run.took_ms ?? 0) })}</span>}</>)}
      {fact(t('jobs.origin'), <>{originText(run)} {run.after && <a href={href(['c', cluster.id, 'jobs', run.job], { run: run.after })}>{t('jobs.runBefore')}</a>}</>)}
      {run.node && fact(t('column.node'), <a href={href(['c', cluster.id, 'nodes', run.node])}>{run.node}</a>)}
      {!!run.attempt && fact(t('jobs.attempt'), number(run.attempt))}
      {run.service && fact(t('jobs.service'), <><a href={href(['c', cluster.id, 'services', run.service])}>{run.service}</a> {run.version && <code className="quiet">{run.version.slice(0, 12)}</code>}</>)}
      {run.cid && fact(t('error.cid'), <Cid cid={run.cid} />)}
    </dl>
  )
}

function Text({ title, text }: { title: string; text: string }) {
  if (text === '') return null
  return <><div className="small quiet">{title}</div><pre className="yaml" tabIndex={0} aria-label={title}>{text}</pre></>
}
