// "Why did it not run on Sunday at 2:30?", answered from the ledger.
import { Button } from '@mantine/core'
import { useState } from 'react'
import type { Cluster, Job } from '../../api/types'
import { wallTime } from '../../shared/jobs/zones'
import { href, replace } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Shown } from '../../shared/ui/states'
import { TimeInput } from '../../shared/ui/TimeInput'
import { t } from '../../text'
import { useWhy } from './queries'

export function Why({ cluster, job, at }: { cluster: Cluster; job: Job; at: string }) {
  const [typed, setTyped] = useState(() => at || wallTime(job.zone, Date.parse(job.last?.planned ?? '') || Date.now()))
  const why = useWhy(cluster, job.job, at)
  return (
    <section className="box" aria-labelledby="why">
      <h2 id="why">{t('jobs.why')}</h2>
      <form className="row wrap bottom" onSubmit={(event) => { event.preventDefault(); replace(href(['c', cluster.id, 'jobs', job.job], { why: typed })) }}>
        <TimeInput withDate w={230} label={t('jobs.why.at', { zone: job.zone })} value={typed} onChange={setTyped} />
        <Button type="submit" variant="default" disabled={typed === ''}>{t('jobs.why.ask')}</Button>
        {at && <CopyCommand cluster={cluster} words={['job', 'why', job.job, at.replace('T', ' ')]} />}
      </form>
      {at === '' ? <p className="quiet small">{t('jobs.why.help')}</p> : (
        <Shown of={why}>
          {({ answer, facts, run }) => (
            <div role="status" className="answer-why">
              <p><strong>{answer}</strong></p>
              {facts?.length > 0 && <ul>{facts.map((fact) => <li key={fact}>{fact}</li>)}</ul>}
              {run && <p className="small"><a href={href(['c', cluster.id, 'jobs', job.job], { why: at, run: run.id })}>{t('jobs.why.run')}</a></p>}
            </div>
          )}
        </Shown>
      )}
    </section>
  )
}
