// Names a difference of a rehearsal as the editor does.
import type { Difference } from '../../api/types'
import { optionalText, t } from '../../text'
import { settingName } from '../changes/IntegrationChanges'

/** A path in a parsed HL7 message, such as segments[].PID.5.1. */
const hl7Path = /^(?:.*\.)?segments\[\]\.([A-Z][A-Z\d]{2})(?:\.(.+))?$/

export function fieldTitle({ field = '', setting }: Difference): string {
  if (setting) {
    const path = field.replace(/^settings\.?/, '').replaceAll('[]', '')
    return optionalText(`rehearsal.setting.${path}`) ?? (path ? settingName(path) : t('rehearsal.setting.all'))
  }
  const [, segment, position] = hl7Path.exec(field) ?? []
  if (segment) return position ? `${segment}-${position.replaceAll('[]', '')}` : segment
  return field || t('rehearsal.whole')
}

/** Says what differs, and in how many records or messages. */
export function extentText({ kind, count, records = 0, setting }: Difference): string {
  if (setting) return t('rehearsal.settingChanged')
  const label = optionalText(`rehearsal.kind.${kind}`) ?? kind
  return records > count ? t('rehearsal.inRecords', { kind: label, n: records }) : t('rehearsal.inMessages', { kind: label, n: count })
}
