// What a kind's form has beside the fields of its schema. A kind does well without.
import { type ComponentType, lazy, type LazyExoticComponent } from 'react'
import type { Cluster } from '../../api/types'
import type { Fault } from '../../shared/form/check'
import type { FormContext } from '../../shared/form/context'
import { ScheduleField } from '../../shared/jobs/ScheduleField'
import { zoneNames } from '../../shared/jobs/zones'

interface Aid {
  /** Stands beside the fields, and tells them what is wrong while one types. */
  Beside: LazyExoticComponent<ComponentType<{ cluster: Cluster; name: string | undefined; onFaults: (faults: Fault[]) => void }>>
  /** The pointer of the field below which it stands instead. */
  below?: string
  offers?: FormContext['offers']
  editors?: FormContext['editors']
}

const scheduled = { below: '/zone', offers: { '/zone': zoneNames }, editors: { '/cron': ScheduleField } }

export const aids: Readonly<Partial<Record<string, Aid>>> = {
  backup: { Beside: lazy(async () => ({ default: (await import('../../shared/jobs/When')).BackupWhen })), ...scheduled },
  job: { Beside: lazy(() => import('../../shared/jobs/When')), ...scheduled },
  variable: { Beside: lazy(() => import('./VariableUsers')) },
}

/** Kinds whose definitions are called or call: their lists say how that went, and they lead to the messages. */
export const counted = ['service', 'channel', 'outgoing'] as const
export type Counted = (typeof counted)[number]

export const countedKind = (kind: string): Counted | undefined => counted.find((one) => one === kind)

/** A cluster has at most one definition of these kinds, and their defaults apply without it. */
export const hasDefaults = (kind: string): boolean => kind === 'balancer' || kind === 'monitoring'
