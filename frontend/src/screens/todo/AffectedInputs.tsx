// The item of an integration whose targets may have the values of another version, or of the time before a restore.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { href } from '../../shared/router/router'
import { time, t } from '../../text'
import { type ItemProps, LinkButton } from './parts'

export function AffectedInputs({ cluster, item: { unconfirmed, subject }, start, acts }: ItemProps): ReactNode {
  if (!unconfirmed?.inputs) return null
  const { items, omitted, manual, source } = unconfirmed.inputs
  const decide = (verb: 'redeliver' | 'accept') => start({ type: 'unconfirmedKeys', cluster, integration: subject, unconfirmed, verb })
  return (
    <>
      <p>{t('affected.targets', { targets: unconfirmed.targets.join(', ') })}</p>
      {items.length > 0 && (
        <ul className="small">
          {omitted !== undefined && <li>{t('affected.omitted', { n: omitted })}</li>}
          {items.map((input, i) => (
            <li key={i}>
              {input.file ?? t(source === 'job' ? 'affected.run' : 'affected.message', { cid: input.cid ?? '' })}, {time(input.at)}
              {input.affected && `, ${t('affected.otherVersion')}`}
            </li>
          ))}
        </ul>
      )}
      {manual && <p>{t(unconfirmed.reason === 'restored' ? 'affected.manual.restored' : 'affected.manual')}</p>}
      <div className="row wrap end">
        <LinkButton to={href(['c', cluster.id, 'integrations', subject])}>{t('todo.action.integration')}</LinkButton>
        {acts && <Button variant="default" onClick={() => decide('accept')}>{t('affected.accept')}…</Button>}
        {acts && !manual && <Button onClick={() => decide('redeliver')}>{t('memory.redeliver')}…</Button>}
      </div>
    </>
  )
}
