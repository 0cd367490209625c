import { Button } from '@mantine/core'
import { useEffect, useRef } from 'react'
import type { Cluster } from '../../api/types'
import { Endpoint } from '../../shared/activity/Endpoint'
import { NextCalls } from '../../shared/jobs/NextCalls'
import { useNext } from '../../shared/jobs/queries'
import { RecentMessages } from '../../shared/messages/RecentMessages'
import { href } from '../../shared/router/router'
import { quote, setVariable } from '../../shared/ui/command'
import { copyText } from '../../shared/ui/copy'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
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
  /** The mapper generated the service, so it does not accept the generic test input. */
  mapped?: boolean
}

/** How to call what was created, and where to continue. */
export function Result({ cluster, created, onRestart }: { cluster: Cluster; created: Created; onRestart: () => void }) {
  const { choices, plan, problems, mapped } = created
  const steps = stepsOf(plan)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => heading.current?.focus(), [])
  const at = (path: string[], query = {}) => href(['c', cluster.id, ...path], query)
  return (
    <div className="page">
      <div className="head">
        <div className="grow"><h1 ref={heading} tabIndex={-1} className="guide-title">{t(problems.length === 0 ? 'guide.ready' : 'guide.inactive', { name: choices.name })}</h1></div>
        <div className="actions">
          <Button variant="default" onClick={onRestart}>{t('guide.another')}</Button>
          <Button variant="default" component="a" href={at(['flow'], { focus: `service/${plan.service}` })}>{t('guide.flow')}</Button>
          {mapped && <Button variant="default" component="a" href={at(['guide'], { mapping: choices.name })}>{t('mapper.edit')}</Button>}
          {plan.code && <Button component="a" href={at(['package', plan.code.name])}>{t('guide.edit')}</Button>}
        </div>
      </div>
      <div className="guide-result">
        <Progress cluster={cluster} steps={steps} done={steps.length} />
        {problems.map((problem) => <div key={problem} className="box warn" role="alert">{problem}</div>)}
        <Usage cluster={cluster} created={created} />
        {!mapped && <TestCall cluster={cluster} plan={plan} />}
        <RecentMessages cluster={cluster} filter={{ service: plan.service }} />
      </div>
    </div>
  )
}

function Usage({ cluster, created: { choices, plan, apiKey, mapped } }: { cluster: Cluster; created: Created }) {
  const { name } = plan.trigger
  const { topic, inboxFolder } = defaults(choices)
  if (choices.source === 'schedule') return <NextRuns cluster={cluster} name={name} zone={choices.zone} />
  if (choices.source === 'topic') return <Panel title={t('guide.use.topic')}><CopyCommand open cluster={cluster} words={['topics', 'publish', topic.trim(), '-d', mapped ? '@message.json' : sampleInput]} /></Panel>
  if (choices.source === 'file') {
    const root = inboxFolder.trim()
    const absolute = /^([A-Za-z]:)?[\\/]/.test(root)
    if (mapped) return <Panel title={t('guide.use.file')}><p className="quiet">{choices.inbox === '' ? t('mapper.use.folder', { folder: absolute ? root : `DIR/files/${root}` }) : t('mapper.use.connection', { name: choices.inbox })}</p></Panel>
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
      {choices.access === 'key' && <Panel title={t('guide.key')}><p className="quiet">{t('guide.key.help')}</p><Copyable label={t('guide.key')} text={setVariable('API_KEY', apiKey)} /></Panel>}
      {choices.access === 'public' && <div className="box warn">{t('guide.public')}</div>}
      <Endpoint cluster={cluster} name={name} fromFile={mapped} />
    </>
  )
}

function NextRuns({ cluster, name, zone }: { cluster: Cluster; name: string; zone: string }) {
  const next = useNext(cluster.id, name, 3)
  return <Panel title={t('jobs.next')}><Shown of={next}>{(runs) => <NextCalls calls={runs} zone={zone} />}</Shown></Panel>
}

function Copyable({ label, text }: { label: string; text: string }) {
  return <div className="command"><pre tabIndex={0} aria-label={label}>{text}</pre><Button variant="default" onClick={() => void copyText(text)}>{t('action.copy')}</Button></div>
}
