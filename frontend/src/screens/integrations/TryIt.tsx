// Sends a sample or a file through an integration's channel or starts its job, and shows the rows of its tables.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { useDropTarget } from '../../api/dropTarget'
import type { Opened } from '../../api/files'
import * as api from '../../api/operations'
import { may, sees } from '../../api/role'
import type { Cluster, IntegrationSample, IntegrationSummary } from '../../api/types'
import { type Attachment, ofBase64, ofFile, sampleName } from '../../shared/send/message'
import { SendDialog } from '../../shared/send/Send'
import { pickFiles } from '../../shared/ui/file'
import { notify } from '../../shared/ui/notice'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'
import { useControl } from './queries'
import { Rows } from './Rows'

interface Props {
  cluster: Cluster
  of: IntegrationSummary
  /** The editor's sample, which takes precedence over the stored one. */
  sample?: IntegrationSample | undefined
  /** Offers to start the job, for a page whose header does not. */
  scheduled?: boolean
}

export function TryIt({ cluster, of, sample, scheduled = false }: Props): ReactNode {
  const [showsRows, setShowsRows] = useState(false)
  const channel = of.sources.find(({ type }) => ['http', 'file', 'topic'].includes(type))?.definition?.replace(/^channel\//, '')
  const hasRows = sees(cluster, 'developer') && of.targets.some(({ type, connection = '' }) => type === 'sql' && !of.missing_connections?.includes(connection))
  return (
    <>
      {channel && may(cluster, 'operator') && <Input cluster={cluster} of={of} sample={sample} channel={channel} onSent={() => setShowsRows(true)} />}
      {scheduled && of.runnable && may(cluster, 'operator') && <RunNow cluster={cluster} of={of} onStarted={() => setShowsRows(true)} />}
      {hasRows && <Rows cluster={cluster} of={of} open={showsRows} onOpen={() => setShowsRows(true)} />}
    </>
  )
}

function RunNow({ cluster, of, onStarted }: Props & { onStarted: () => void }) {
  const control = useControl(cluster, of.name)
  return (
    <Panel title={t('try.title')}>
      <div className="row wrap">
        <Button loading={control.isPending} onClick={() => control.mutate('run', { onSuccess: onStarted })}>{t('integrations.run')}</Button>
        <span className="quiet">{t('guide.test.job')}</span>
      </div>
    </Panel>
  )
}

function useSample({ cluster, of: { name, sources }, sample }: Props): Attachment | undefined {
  const stored = useQuery({
    queryKey: ['c', cluster.id, 'integration-sample', name], enabled: sees(cluster, 'developer') && !sample?.content, retry: false, gcTime: 0,
    queryFn: ({ signal }) => api.showIntegrationSample(cluster.id, { name }, { signal }),
  }).data
  const pattern = sources.find(({ type }) => type === 'file')?.detail
  if (sample?.content) return ofBase64(sample.name ?? sampleName(pattern), sample.content)
  return stored?.content ? ofBase64(stored.name ?? 'sample', stored.content, stored.content_type) : undefined
}

function Input({ channel, onSent, ...props }: Props & { channel: string; onSent: () => void }) {
  const { cluster, of } = props
  const sample = useSample(props)
  const [attachment, setAttachment] = useState<Attachment>()
  const attach = ({ files: [file, ...others] }: Opened) => {
    if (others.length > 0) notify(t('try.one'), true)
    else if (file) setAttachment(ofFile(file))
  }
  useDropTarget(attach)
  return (
    <Panel title={t('try.title')}>
      <div className="row wrap">
        {sample && <Button disabled={of.paused === true} onClick={() => setAttachment({ ...sample, sample: of.mirrors === true })}>{t('try.sample')}</Button>}
        <Button variant="default" disabled={of.paused === true} onClick={() => pickFiles({}, attach)}>{t('try.file')}</Button>
        <span className="quiet">{t(of.paused ? 'try.paused' : 'try.drop')}</span>
      </div>
      {attachment && <SendDialog cluster={cluster} channel={channel} attachment={attachment} onSent={onSent} onClose={() => setAttachment(undefined)} />}
    </Panel>
  )
}
