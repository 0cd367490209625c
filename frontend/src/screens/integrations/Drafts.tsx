// The unsaved integrations on this machine.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import type { Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { Panel } from '../../shared/ui/Panel'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import { setDraft } from './editor/draft'
import { listStored } from './editor/stored'
import './integrations.css'

export function Drafts({ cluster }: { cluster: Cluster }): ReactNode {
  const [discarding, setDiscarding] = useState<string>()
  const drafts = listStored(cluster)
  if (drafts.length === 0) return null
  const close = () => setDiscarding(undefined)
  const discard = (id: string) => {
    setDraft(id, undefined)
    close()
  }
  return (
    <Panel title={t('drafts.title')} className="integration-drafts">
      {drafts.map(({ id, name, isNew, at, query }) => (
        <div key={id} className="row" role="group" aria-label={name || t('drafts.new')}>
          <span className="grow cut"><strong>{name}</strong> <span className="quiet">{t(isNew ? 'drafts.new' : 'drafts.changed')} · <Ago at={at} /></span></span>
          <Button variant="default" onClick={() => setDiscarding(id)}>{t('drafts.discard')}</Button>
          <Button variant="light" component="a" href={href(['c', cluster.id, 'guide'], query)}>{t('drafts.continue')}</Button>
        </div>
      ))}
      {discarding !== undefined && <Confirm title={t('builder.discard')} action={t('drafts.discard')} onConfirm={() => discard(discarding)} onClose={close}><p>{t('builder.discard.help')}</p></Confirm>}
    </Panel>
  )
}
