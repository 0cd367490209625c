// The item of a definition with a pinned setting, of one that breaks a rule, or of integrations that an upgrade affects.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import { editorAt, integrationAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { Original } from '../../shared/ui/Cause'
import { t } from '../../text'
import { type ItemProps, LinkButton } from './parts'

export function Setting({ cluster, item: { setting, subject, reason = '', detail, role }, start }: ItemProps): ReactNode {
  if (!setting) return null
  const { kind, other, integrations, pinned = false, adoptable = false } = setting
  const decides = may(cluster, role)
  const decide = (verb: 'adopt' | 'keep') => start({ type: 'setting', cluster, kind, definition: subject, integrations, reason, verb })
  const pageOf = (name: string) => href(['c', cluster.id, 'd', kind, name])
  return (
    <>
      {reason === 'rejected_yaml' && <Original text={detail} />}
      <div className="row wrap end">
        {other !== undefined && <LinkButton to={pageOf(other)}>{t('todo.setting.edit', { name: other })}</LinkButton>}
        {decides && pinned && <Button variant="default" onClick={() => decide('keep')}>{t('todo.setting.keep')}…</Button>}
        {integrations?.map((name) => <LinkButton key={name} to={(decides ? editorAt : integrationAt)(cluster.id, name)}>{t('todo.setting.edit', { name })}</LinkButton>)}
        {!integrations && <LinkButton primary={decides && !adoptable} to={pageOf(subject)}>{t('todo.setting.edit', { name: subject })}</LinkButton>}
        {decides && adoptable && <Button onClick={() => decide('adopt')}>{t('todo.setting.adopt')}…</Button>}
      </div>
    </>
  )
}
