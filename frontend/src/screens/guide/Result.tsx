import { Button } from '@mantine/core'
import { useEffect, useRef } from 'react'
import type { Cluster } from '../../api/types'
import { Endpoint } from '../../shared/activity/Endpoint'
import { NewApiKey } from '../../shared/connections/apiKey'
import { NextRuns } from '../../shared/jobs/NextRuns'
import { RecentMessages } from '../../shared/messages/RecentMessages'
import { href } from '../../shared/router/router'
import { quote } from '../../shared/ui/command'
import { Copyable } from '../../shared/ui/Copyable'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'
import { stepsOf } from './create'
import { type Choices, defaults, type Plan, sampleInput } from './plan'
import { Progress } from './Progress'
import { TestCall } from './TestCall'

export interface Created {
  choices: Choices
  plan: Plan
  apiKey: string
  problems: string[]
}

/** How to call what was created, and where to continue. */
export function Result({ cluster, created, onRestart }: { cluster: Cluster; created: Created; onRestart: () => void }) {
  const { choices, plan, problems } = created
  const steps = stepsOf(plan)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => heading.current?.focus(), [])
  const at = (path: string[], query = {}) => href(['c', cluster.id, ...path], query)
  return (
    <div className="page">
      <PageHeader title={t(problems.length === 0 ? 'guide.ready' : 'guide.inactive', { name: choices.name })} titleRef={heading}>
        <Button variant="default" onClick={onRestart}>{t('guide.another')}</Button>
        <Button variant="default" component="a" href={at(['flow'], { focus: `service/${plan.service}` })}>{t('guide.flow')}</Button>
      </PageHeader>
      <div className="guide-result">
        <Progress cluster={cluster} steps={steps} done={steps.length} />
        {problems.map((problem) => <div key={problem} className="box warn" role="alert">{problem}</div>)}
        <Usage cluster={cluster} created={created} />
        <TestCall cluster={cluster} plan={plan} />
        <RecentMessages cluster={cluster} filter={{ service: plan.service }} />
      </div>
    </div>
  )
}

function Usage({ cluster, created: { choices, plan, apiKey } }: { cluster: Cluster; created: Created }) {
  const { name } = plan.trigger
  const { topic, inboxFolder } = defaults(choices)
  if (choices.source === 'schedule') return <NextRuns cluster={cluster} name={name} zone={choices.zone} />
  if (choices.source === 'topic') return <Panel title={t('guide.use.topic')}><CopyCommand open cluster={cluster} words={['topics', 'publish', topic.trim(), '-d', sampleInput]} /></Panel>
  if (choices.source === 'file') {
    const root = inboxFolder.trim()
    const absolute = /^([A-Za-z]:)?[\\/]/.test(root)
    return (
      <Panel title={t('guide.use.file')}>
        {choices.inbox === ''
          ? <><p className="quiet">{t('guide.use.folder')}</p><Copyable label={t('command.line')} text={`echo ${quote(sampleInput)} > ${quote(`${absolute ? '' : 'files/'}${root}/test.json`)}`} /></>
          : <p className="quiet">{t('guide.use.connection', { name: choices.inbox })}</p>}
      </Panel>
    )
  }
  return (
    <>
      {choices.access === 'key' && <NewApiKey value={apiKey} />}
      {choices.access === 'public' && <div className="box warn">{t('guide.public')}</div>}
      <Endpoint cluster={cluster} name={name} />
    </>
  )
}
