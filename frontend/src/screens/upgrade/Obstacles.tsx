import type { ReactNode } from 'react'
import type { UpgradeMember } from '../../api/types'
import { Explained } from '../../shared/ui/Cause'

/** Why members cannot be upgraded remotely. Each reason appears once, with the members that it applies to. */
export function Obstacles({ members }: { members: readonly UpgradeMember[] }): ReactNode {
  const obstacles = new Set(members.flatMap((member) => member.obstacle || []))
  return [...obstacles].map((obstacle) => (
    <div key={obstacle} className="box warn">
      <strong>{members.filter((member) => member.obstacle === obstacle).map((member) => member.name).sort().join(', ')}</strong>
      <div><Explained cause={members.find((member) => member.obstacle === obstacle)?.cause} text={obstacle} /></div>
    </div>
  ))
}
