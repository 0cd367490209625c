// One run: where it stands, what an operator can do about it, and its timeline.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { problemOf } from '../../api/http'
import { sees } from '../../api/role'
import type { Cluster, Role, WorkflowRunDetail } from '../../api/types'
import { useReadRole } from '../../shared/messages/queries'
import { keyAt, messagesAt, runAt, traceAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { At } from '../../shared/ui/time'
import { roleName, t } from '../../text'
import { ActionDialog, type Intent } from '../../shared/workflows/ActionDialog'
import { offered } from '../../shared/workflows/actions'
import { Children } from './Children'
import { RunState } from '../../shared/workflows/labels'
import { useRun, useRunContent } from '../../shared/workflows/queries'
import { Status } from './Status'
import { Timeline } from './Timeline'

export function RunPage({ cluster, workflow, id }: { cluster: Cluster; workflow: string; id: string }) {
  const query = useRun(cluster.id, workflow, id)
  const [intent, setIntent] = useState<Intent>()
  const missing = query.isError && problemOf(query.error).status === 404
  const run = missing ? undefined : query.data
  const runs = run ? [run] : []
  const actions = (verbs: string[]) =>
    offered(cluster, runs).filter((verb) => verbs.includes(verb)).map((verb) => ({ title: t(`workflows.action.${verb}`), run: () => setIntent({ preset: { verb }, runs }) }))
  return (
    <div className="page">
      <PageHeader
        title={id} status={run && <RunState run={run} />} command={run && { cluster, words: ['workflow', 'show', workflow, id] }}
        menu={[run && { title: t('place.messages'), to: messagesAt(cluster.id, { key: `run=${id}` }) }, ...actions(['cancel', 'close']).map((action) => ({ ...action, danger: true }))]}
      >
        {actions(['signal', 'rerun', 'migrate']).map((action) => <Button key={action.title} variant="default" onClick={action.run}>{action.title}</Button>)}
      </PageHeader>
      {missing
        ? <Blank title={t('workflows.gone')}><p className="quiet">{t('workflows.gone.help')}</p><a href={href(['c', cluster.id, 'workflows'])}>{t('place.workflows')}</a></Blank>
        : <Shown of={query}>{(data) => <Body cluster={cluster} run={data} onAct={setIntent} />}</Shown>}
      {intent && <ActionDialog cluster={cluster} {...intent} onClose={() => setIntent(undefined)} />}
    </div>
  )
}

function Body({ cluster, run, onAct }: { cluster: Cluster; run: WorkflowRunDetail; onAct: (intent: Intent) => void }) {
  const [asked, setAsked] = useState(false)
  const role = useReadRole(cluster) as Role
  const readable = sees(cluster, role)
  const wanted = asked || (readable && run.reason === 'approval') // the question is content
  const content = useRunContent(cluster.id, run, wanted)
  // The actions and being overdue can change without a new version.
  const current = content.data?.version === run.version ? { ...content.data, actions: run.actions, overdue: run.overdue ?? false } : run
  const note = content.data ? content.data.withheld ?? (content.data.redacted && t('workflows.redacted')) : t('trace.content.audit')
  return (
    <>
      <Status cluster={cluster} run={current} onAct={onAct} />
      <Facts cluster={cluster} run={run} />
      <Children cluster={cluster} runs={run.children ?? []} />
      <div className="toolbar run-heading">
        <h2>{t('workflows.timeline')}</h2>
        <span className="push quiet small">{readable ? note : t('workflows.withheld', { role: roleName(role) })}</span>
        {readable && !wanted && <Button variant="default" onClick={() => setAsked(true)}>{t('workflows.showContent')}</Button>}
      </div>
      {content.error && <Failed error={content.error} retry={() => void content.refetch()} />}
      <Timeline cluster={cluster} run={(wanted && content.data) || run} />
    </>
  )
}

function Facts({ cluster, run }: { cluster: Cluster; run: WorkflowRunDetail }) {
  const fact = (name: string, value: ReactNode) => <><dt>{name}</dt><dd className="row wrap">{value}</dd></>
  const keys = run.keys?.filter(({ name }) => name !== 'run').map(({ name, value }) => `${name}=${value}`) ?? []
  const source = href(['c', cluster.id, 'services', run.workflow], { tab: 'source', hash: run.hash })
  return (
    <dl className="facts">
      {fact(t('outcomes.column.started'), <><At at={run.started} /><span className="quiet">{run.channel}</span>{run.cid && <a href={traceAt(cluster.id, run.cid)}>{t('workflows.message')}</a>}</>)}
      {run.parent && fact(t('workflows.parent'), <><a href={runAt(cluster.id, run.parent.workflow, run.parent.id)}>{run.parent.id}</a><span className="quiet">{run.parent.workflow}</span></>)}
      {keys.length > 0 && fact(t('businessKeys.title'), keys.map((key) => <a key={key} href={keyAt(cluster.id, key)}>{key}</a>))}
      {fact(t('service.hash'), <><a href={source} title={run.hash.slice(0, 12)}>{t('workflows.showCode')}</a>{run.actions.includes('migrate') && <span className="quiet">{t('workflows.otherVersion')}</span>}</>)}
    </dl>
  )
}
