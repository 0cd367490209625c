// What an agent receives from a call, with links to what the call caused.
import { type ReactNode, useEffect, useRef } from 'react'
import { sees } from '../../../api/role'
import { itemsOf, useTodo } from '../../../api/todo'
import type { ChannelTool, Cluster, SentMessage } from '../../../api/types'
import { runAt, todoAt, traceAt } from '../../../shared/router/behind'
import { decoded } from '../../../shared/send/message'
import { indented } from '../../../shared/send/Result'
import { useRun } from '../../../shared/workflows/queries'
import { optionalText, t } from '../../../text'

export function CallResult({ cluster, tool, sent, isRepeat }: { cluster: Cluster; tool: ChannelTool; sent: SentMessage; isRepeat: boolean }): ReactNode {
  const { status = 0, cid, tool: result } = sent
  const box = useRef<HTMLDivElement>(null)
  useEffect(() => { box.current?.scrollIntoView({ block: 'start' }) }, [])
  const failed = result ? result.failed === true : status >= 400
  const text = result?.text ?? decoded(sent.response ?? '')
  const title = result ? t(failed ? 'mcp.call.failed' : 'mcp.call.ok') : t(failed ? 'send.failed' : 'send.accepted', { status: String(status) })
  return (
    <div ref={box} className={failed ? 'box bad' : 'box'} role="status">
      <strong>{title}</strong> {isRepeat && t('mcp.call.repeated')}
      {!result && failed && <p>{optionalText(`send.status.${status}`) ?? t('send.status.other')}</p>}
      {text && <pre tabIndex={0} aria-label={t('send.response')}>{indented(text)}{sent.truncated && '…'}</pre>}
      <div className="row wrap mcp-links">
        {cid && sees(cluster, 'support') && <a href={traceAt(cluster.id, cid)}>{t('send.trace')}</a>}
        {result?.run && tool.service && <Run cluster={cluster} workflow={tool.service} id={result.run} />}
      </div>
    </div>
  )
}

function Run({ cluster, workflow, id }: { cluster: Cluster; workflow: string; id: string }) {
  const run = useRun(cluster.id, workflow, id).data
  const approvals = itemsOf(useTodo(cluster, 2000).items, workflow).filter(({ kind }) => kind === 'approval')
  // An item names only some of its runs.
  const asks = run?.state === 'waiting' && approvals.some(({ step, runs = [] }) => step === run.step || runs.some((one) => one.id === id))
  return (
    <>
      <a href={runAt(cluster.id, workflow, id)}>{t('workflows.open')}</a>
      {asks && <span>{t('mcp.approval')} <a href={todoAt(cluster.id, workflow)}>{t('mcp.approval.open')}</a></span>}
    </>
  )
}
