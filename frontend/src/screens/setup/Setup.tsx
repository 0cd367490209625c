// The wizard that turns a waiting host into a node: choose the host, choose what it becomes, see the result.
import { useState } from 'react'
import type { Cluster, SetupHost } from '../../api/types'
import { t } from '../../text'
import { ChooseHost } from './ChooseHost'
import { Configure } from './Configure'
import { actions, emptyPlan, type Plan } from './plan'

/** The query may preset `link`, `action`, `cluster` and `replaces`. */
export default function Setup({ clusters, query }: { clusters: Cluster[]; query: Record<string, string> }) {
  const [chosen, setChosen] = useState<{ link: string; host: SetupHost }>()
  const [link, setLink] = useState(query.link ?? '')
  const [preset, setPreset] = useState<Plan>({ ...emptyPlan, action: actions.find((one) => one === query.action) ?? 'init', cluster: query.cluster ?? '', replaces: query.replaces ?? '' })
  const addAnother = (cluster: string, upgradeKeys: string) => {
    setPreset({ ...emptyPlan, action: 'join', cluster, settings: { upgrade_keys: upgradeKeys } }) // an earlier release does not pass its keys on
    setLink('')
    setChosen(undefined)
  }
  return (
    <div className="page" style={{ maxWidth: 720, margin: '0 auto', width: '100%' }}>
      <div className="head"><div><h1>{t('setup.title')}</h1></div></div>
      {chosen
        ? <Configure {...chosen} clusters={clusters} preset={preset} onBack={() => setChosen(undefined)} onAnother={addAnother} />
        : <ChooseHost link={link} onLink={setLink} onChoose={setChosen} />}
    </div>
  )
}
