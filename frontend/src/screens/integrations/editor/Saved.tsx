// How to send the first input to an integration, and where to continue.
import { Button } from '@mantine/core'
import { useEffect, useRef } from 'react'
import { getAt } from '../../../api/pointer'
import type { Cluster } from '../../../api/types'
import { Endpoint } from '../../../shared/activity/Endpoint'
import { NewApiKey } from '../../../shared/connections/apiKey'
import { NextRuns } from '../../../shared/jobs/NextRuns'
import { RecentMessages } from '../../../shared/messages/RecentMessages'
import { href } from '../../../shared/router/router'
import { KnownSecret } from '../../../shared/send/knownSecret'
import { CopyCommand } from '../../../shared/ui/CopyCommand'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Panel } from '../../../shared/ui/Panel'
import { t } from '../../../text'
import { useIntegration } from '../queries'
import { TryIt } from '../TryIt'
import '../integrations.css'
import { sourceKind } from './parts'
import type { Outcome } from './Save'

export function Saved({ cluster, outcome, onRestart }: { cluster: Cluster; outcome: Outcome; onRestart: (() => void) | undefined }) {
  const { model: { name, source }, saved, definitions, sample } = outcome
  const summary = useIntegration(cluster.id, name).data
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => heading.current?.focus(), [])
  const security = definitions.find((one) => one.kind === 'security')
  const key = security?.spec['key']
  const known = security && typeof key === 'string' ? { name: security.name, secret: key } : undefined
  return (
    <div className="page">
      <PageHeader
        title={t(saved.inactive.length === 0 ? 'guide.ready' : 'builder.inactive', { name })} titleRef={heading}
        menu={[{ title: t('guide.flow'), to: href(['c', cluster.id, 'flow'], { focus: `service/${saved.service}` }) }]}
      >
        {onRestart && <Button variant="default" onClick={onRestart}>{t('guide.another')}</Button>}
        <Button component="a" href={href(['c', cluster.id, 'integrations', name])}>{t('builder.open')}</Button>
      </PageHeader>
      {saved.inactive.map((problem) => <div key={problem} className="box warn" role="alert">{problem}</div>)}
      {saved.memory?.effect === 'outdated' && <div className="box warn" role="status">{t('builder.memory.retained')}</div>}
      {summary?.sources.map(({ loopback, detail }) => loopback && <div key={detail} className="box warn" role="status"><code>{detail}</code> {t('integrations.loopback')}</div>)}
      {known && <NewApiKey value={known.secret} />}
      <KnownSecret value={known}>
        {summary && <TryIt cluster={cluster} of={summary} sample={sample} scheduled={Boolean(source.job)} />}
        <Usage cluster={cluster} outcome={outcome} />
      </KnownSecret>
      <RecentMessages cluster={cluster} filter={{ service: saved.service }} />
    </div>
  )
}

function Usage({ cluster, outcome: { model: { name, source }, definitions } }: { cluster: Cluster; outcome: Outcome }) {
  const text = (value: unknown, ...path: string[]) => [getAt(value, path)].find((one) => typeof one === 'string') ?? ''
  const kind = sourceKind(source)
  if (source.job) return <NextRuns cluster={cluster} name={name} zone={text(source.job, 'zone') || 'UTC'} />
  if (kind === 'topic') return <Panel title={t('guide.use.topic')}><CopyCommand open cluster={cluster} words={['topics', 'publish', text(source.channel, 'topic', 'name'), '-d', '@message.json']} /></Panel>
  if (kind !== 'file') return <Endpoint cluster={cluster} name={name} fromFile />
  const connection = text(source.channel, 'connection')
  const root = text(definitions.find((one) => one.name === connection), 'spec', 'folder', 'root')
  const where = root === '' ? t('builder.use.connection', { name: connection }) : t(/^([A-Za-z]:)?[\\/]/.test(root) ? 'builder.use.folder' : 'builder.use.relative', { folder: root })
  return <Panel title={t('guide.use.file')}><p className="quiet">{where}</p></Panel>
}
