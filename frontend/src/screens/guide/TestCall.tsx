import { Button, Textarea } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster } from '../../api/types'
import { runToEnd } from '../../shared/jobs/queries'
import { Panel } from '../../shared/ui/Panel'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import type { Plan } from './plan'
import { parseInput } from './validate'

async function run(cluster: string, job: string): Promise<string> {
  const { state, reason, output, withheld } = await runToEnd(cluster, job)
  if (state !== 'done') throw new Error(reason ?? state)
  return output ?? (withheld ? t(withheld === 'role' ? 'jobs.withheld.role' : 'jobs.withheld.settings') : '')
}

const invoke = async (cluster: string, service: string, input: unknown) =>
  (await api.invoke(cluster, { name: service, body: input ?? null }, { as: 'answer' })).text

/**
 * Runs the job, or invokes the service. It bypasses channels, because the console cannot reach the
 * traffic port and a test message on a topic would reach its other subscribers.
 */
export function TestCall({ cluster, plan }: { cluster: Cluster; plan: Plan }) {
  const queries = useQueryClient()
  const isJob = plan.trigger.kind === 'job'
  const [text, setText] = useState('{}')
  const input = parseInput(text)
  const test = useMutation({
    mutationFn: () => (isJob ? run(cluster.id, plan.trigger.name) : invoke(cluster.id, plan.service, input.value)),
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'recent-messages'] }),
  })
  return (
    <Panel title={t('guide.test')} className="guide-section">
      {!isJob && <Textarea label={t('guide.test.input')} spellCheck={false} rows={2} resize="vertical" className="guide-input" value={text} error={input.error} onChange={(event) => setText(event.currentTarget.value)} />}
      <div className="row wrap">
        <Button variant="default" loading={test.isPending} disabled={input.error !== undefined} onClick={() => test.mutate()}>{t(isJob ? 'jobs.runNow' : 'guide.test.send')}</Button>
        <span className="small quiet">{t(isJob ? 'guide.test.job' : 'guide.test.help')}</span>
      </div>
      {test.isError && <Failed error={test.error} />}
      {test.isSuccess && <div className="box good guide-response" role="status"><strong>{t('guide.test.ok')}</strong> <code>{test.data.slice(0, 2000)}</code></div>}
    </Panel>
  )
}
