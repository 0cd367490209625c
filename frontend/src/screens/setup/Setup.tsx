// The wizard that turns a waiting host into a node: choose the host, choose what it becomes, see the result.
import { Select } from '@mantine/core'
import { useState } from 'react'
import { useFixed } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, SetupHost } from '../../api/types'
import { RestoredNodes } from '../../shared/nodes/RestoredNodes'
import { PageHeader } from '../../shared/ui/PageHeader'
import { t } from '../../text'
import { ChooseHost } from './ChooseHost'
import { Configure } from './Configure'
import { actions, emptyPlan, type Plan } from './plan'

/** Stands for a direct connection in the list of clusters; an ID never has this form. */
const direct = '-'

/** The query may preset `link`, `action`, `cluster` and `replaces`. */
export default function Setup({ clusters, query }: { clusters: Cluster[]; query: Record<string, string> }) {
  const [chosen, setChosen] = useState<{ link: string; host: SetupHost }>()
  const [link, setLink] = useState(query.link ?? '')
  const [preset, setPreset] = useState<Plan>({ ...emptyPlan, action: actions.find((one) => one === query.action) ?? 'init', cluster: query.cluster ?? '', replaces: query.replaces ?? '' })
  const isNodeConsole = useFixed()
  const forwarders = clusters.filter((one) => may(one, 'admin'))
  const [viaId, setViaId] = useState(forwarders.find((one) => one.id === query.cluster && one.url?.startsWith('ssh://'))?.id ?? direct)
  const via = isNodeConsole ? clusters[0] : clusters.find((one) => one.id === viaId)
  const addAnother = (cluster: string) => {
    setPreset({ ...emptyPlan, action: 'join', cluster })
    setLink('')
    setChosen(undefined)
  }
  return (
    <div className="page" style={{ maxWidth: 720, margin: '0 auto', width: '100%' }}>
      <PageHeader title={t('setup.title')} />
      {!chosen && <RestoredNodes clusters={clusters} />}
      {!chosen && !isNodeConsole && forwarders.length > 0 && preset.action !== 'restore' && (
        <Select
          mb="md" label={t('setup.via')} description={t('setup.via.help')} allowDeselect={false} value={viaId} onChange={(value) => setViaId(value ?? direct)}
          data={[{ value: direct, label: t('setup.via.direct') }, ...forwarders.map(({ id, name }) => ({ value: id, label: t('setup.via.cluster', { name }) }))]}
        />
      )}
      {chosen
        ? <Configure {...chosen} clusters={clusters} via={via} preset={preset} onBack={() => setChosen(undefined)} onAnother={addAnother} />
        : <ChooseHost key={via?.id} via={via} link={link} onLink={setLink} onChoose={setChosen} />}
    </div>
  )
}
