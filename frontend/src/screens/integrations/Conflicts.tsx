// The settings that two versions have changed in different ways, each with the choice of a side.
import { Radio } from '@mantine/core'
import type { ReactNode } from 'react'
import type { IntegrationAnswers, IntegrationConflict } from '../../api/types'
import { settingName } from '../../shared/changes/IntegrationChanges'
import { optionalText, t } from '../../text'
import './integrations.css'

const sides = ['take', 'keep'] as const

export const isDecided = (conflicts: readonly IntegrationConflict[], answers: IntegrationAnswers): boolean =>
  conflicts.every(({ id }) => sides.some((side) => answers[side]?.includes(id)))

function labelOf({ part, name, type, field, setting }: IntegrationConflict): string {
  const title = [optionalText(`parts.part.${part}`) ?? t('undo.conflict.file'), name ?? (type && (optionalText(`parts.type.${type}`) ?? type))].filter(Boolean).join(' ')
  const detail = setting && (optionalText(`undo.setting.${setting.replace(/.*\./, '')}`) ?? settingName(setting))
  return [title, field && t('parts.field', { name: field }), detail].filter(Boolean).join(' › ')
}

interface Props {
  of: readonly IntegrationConflict[]
  /** The title of the side that is not the current version. */
  proposed: string
  answers: IntegrationAnswers
  onChange: (answers: IntegrationAnswers) => void
}

export function Conflicts({ of, proposed, answers, onChange }: Props): ReactNode {
  const choose = (id: string, chosen: string): void =>
    onChange(Object.fromEntries(sides.map((side) => [side, [...answers[side]?.filter((one) => one !== id) ?? [], ...(side === chosen ? [id] : [])]])))
  return of.map((one) => (
    <Radio.Group key={one.id} mb="md" label={labelOf(one)} value={sides.find((side) => answers[side]?.includes(one.id)) ?? null} onChange={(side) => choose(one.id, side)}>
      <div className="integration-sides">
        <Radio value="take" label={proposed} description={one.proposed ?? t('undo.conflict.absent')} />
        <Radio value="keep" label={t('conflict.now')} description={one.current ?? t('undo.conflict.absent')} />
      </div>
    </Radio.Group>
  ))
}
