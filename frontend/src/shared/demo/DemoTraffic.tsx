import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { CircleStop, Play } from 'lucide-react'
import { useServices } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { CopyCommand } from '../ui/CopyCommand'
import { notifyFailure } from '../ui/notice'
import { useCountdown } from '../ui/time'
import { setTraffic, trafficJob, useTrafficEnd } from './queries'
import './demo.css'

const minutes = 5

/** Starts and stops the demo's traffic. Renders nothing without the demo or the operator role. */
export function DemoTraffic({ cluster }: { cluster: Cluster }) {
  const installed = useServices(cluster.id).data?.some((service) => service.name === trafficJob)
  return installed && may(cluster, 'operator') ? <Controls cluster={cluster} /> : null
}

function Controls({ cluster }: { cluster: Cluster }) {
  const end = useTrafficEnd(cluster.id)
  const left = useCountdown(end.data !== undefined && end.data > end.dataUpdatedAt ? end.data : undefined)
  const change = useMutation({ mutationFn: (seconds: number) => setTraffic(cluster.id, seconds), onError: notifyFailure, onSuccess: () => end.refetch() })
  if (end.data === undefined) return null
  const running = left > 0
  const Icon = running ? CircleStop : Play
  return (
    <section className="demo-traffic" aria-label={t('demo.traffic')}>
      <p className="grow">
        <strong>{t('demo.traffic')}</strong>{' '}
        {running
          ? <span className="quiet" role="timer">{t('demo.running', { time: `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}` })}</span>
          : <span className="quiet">{t('demo.help', { minutes })}</span>}
      </p>
      <CopyCommand cluster={cluster} words={['job', 'run', trafficJob, ...(running ? ['-d', '{"seconds":0}'] : [])]} />
      <Button variant="default" leftSection={<Icon size={14} aria-hidden />} loading={change.isPending} onClick={() => change.mutate(running ? 0 : minutes * 60)}>
        {t(running ? 'demo.stop' : 'demo.start')}
      </Button>
    </section>
  )
}
