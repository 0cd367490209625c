// What a promotion or an edit changes in an integration, in the terms of its editor.
import type { ReactNode } from 'react'
import type { FileChange, IntegrationDiff, IntegrationPartChange, IntegrationSettingChange } from '../../api/types'
import { optionalText, t } from '../../text'
import { translated } from '../form/labels'
import { addedTables } from './addedTables'
import './parts.css'

export function IntegrationChanges({ diff: { parts, manual_code: manualCode }, files = [] }: { diff: IntegrationDiff; files?: readonly FileChange[] | undefined }): ReactNode {
  const tables = addedTables(files)
  return (
    <ul className="review-parts">
      {parts.map((part, i) => (
        <li key={i}>
          <strong>{titleOf(part, tables)}</strong> {opText(part.op)}{part.moved && part.op !== 'move' && `, ${opText('move')}`}
          {part.settings && <ul>{part.settings.map((one) => <li key={`${one.setting} ${one.field}`}>{settingText(one)}</li>)}</ul>}
        </li>
      ))}
      {manualCode && <li className="warn-text">{t('parts.manualCode')}</li>}
      {parts.length === 0 && !manualCode && <li>{t('parts.same')}</li>}
    </ul>
  )
}

const opText = (op: string): string => optionalText(`parts.op.${op}`) ?? op

function titleOf({ part, op, name, type }: IntegrationPartChange, tables: ReadonlyMap<string, string>): string {
  const typeText = type && (optionalText(`parts.type.${type}`) ?? optionalText(`integrations.type.${type}`) ?? type.toUpperCase())
  const table = op === 'create' && type === 'sql' ? tables.get(name ?? '') : undefined
  const isDefaultName = type === 'sql' && name === 'table'
  return [optionalText(`parts.part.${part}`) ?? part, !isDefaultName && name, typeText && `(${[typeText, table].filter(Boolean).join(' ')})`].filter(Boolean).join(' ')
}

/** A setting of a channel or job has the title of its form field, which usually follows from its key. */
export function settingName(path: string): string {
  if (path === 'sql.on_empty') return t('builder.emptyValue')
  const key = path.slice(path.lastIndexOf('.') + 1)
  const words = key.replaceAll('_', ' ')
  return optionalText(`parts.setting.${key}`) ?? translated(words.charAt(0).toUpperCase() + words.slice(1))
}

/** The editor's list of choices for each setting that has one. */
const choices = new Map([
  ['sql.mode', 'mode'], ['sql.on_empty', 'emptyValue'], ['on_empty', 'empty'], ['on_invalid', 'invalid'], ['decimal', 'decimal'],
  ['file.if_exists', 'exists'], ['file.per', 'per'], ['file.for', 'for'], ['mail.attachment.per', 'per'], ['mail.attachment.for', 'for'], ['mail.table.per', 'per'],
])

function valueText(setting: string, value: string): string {
  if (value === 'true' || value === 'false') return t(value === 'true' ? 'parts.on' : 'parts.off')
  return optionalText(`builder.option.${choices.get(setting)}.${value}`) ?? value
}

function settingText({ setting, field, op, before, after }: IntegrationSettingChange): string {
  if (field) return `${t('parts.field', { name: field })} ${opText(op)}`
  if (after && before) return `${settingName(setting)}: ${valueText(setting, before)} → ${valueText(setting, after)}`
  if (after && op === 'create') return `${settingName(setting)}: ${valueText(setting, after)}`
  return `${settingName(setting)} ${opText(op)}`
}
