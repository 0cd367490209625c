import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { Failure } from './Failure'
import { causeText, Original } from '../ui/Cause'
import { explanationOf, originalOf, type Subject } from './describe'

/** Why a finding or alert holds and what to do, with the server's text under Details. */
export function FindingCause({ cluster, of }: { cluster: Cluster; of: Subject }): ReactNode {
  const { kind, name, cause } = of
  return (
    <div className="small quiet findings-cause">
      {causeText(cause) === undefined
        ? <>{explanationOf(of)}<Original text={originalOf(of)} /></>
        : <Failure cluster={cluster} of={{ kind, name }} cause={cause} text={originalOf(of)} />}
    </div>
  )
}
