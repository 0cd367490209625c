import { Checkbox } from '@mantine/core'
import type { Path } from '../../../api/pointer'
import type { IntegrationGroup, IntegrationStep } from '../../../api/types'
import { t } from '../../../text'
import { AddedName } from './AddedName'
import { ChangedSettings } from './Changed'
import { CheckSettings } from './Check'
import { Condition } from './Condition'
import { useEditing } from './context'
import { Choices, EachSelect } from './controls'
import { ListSettings } from './List'
import { LookupSettings } from './Lookup'
import { stepKind } from './parts'
import { pathOptions } from './paths'
import { Totals } from './Totals'
import { ValueWithOptions } from './Value'

export function StepSettings({ at, step }: { at: Path; step: IntegrationStep }) {
  if (step.filter) return <Condition at={[...at, 'filter']} />
  if (step.check) return <CheckSettings at={[...at, 'check']} check={step.check} />
  if (step.changed) return <ChangedSettings at={[...at, 'changed']} />
  if (step.group) return <GroupSettings at={[...at, 'group']} group={step.group} />
  return (
    <>
      <div className="builder-grid">
        <AddedName each={step.each} at={[...at, 'name']} label="builder.step.name" help="builder.step.name.help" />
        <EachSelect at={[...at, 'each']} label="builder.step.each" />
      </div>
      {step.lookup && <LookupSettings at={[...at, 'lookup']} step={step} lookup={step.lookup} />}
      {step.list && <ListSettings at={[...at, 'list']} list={step.list} />}
      {stepKind(step) === 'compute' && <ValueWithOptions at={[...at, 'compute']} label={t('builder.value')} />}
    </>
  )
}

function GroupSettings({ at, group: { by } }: { at: Path; group: Partial<IntegrationGroup> }) {
  const { fields, set } = useEditing()
  return (
    <>
      {by && <Choices at={[...at, 'by']} label="builder.group.by" help="builder.group.help" options={pathOptions(fields.map((one) => one.path))} />}
      {!by?.length && <Checkbox label={t('builder.group.all')} checked={!by} onChange={() => set([...at, 'by'], by ? null : [])} />}
      <Totals at={[...at, 'totals']} />
    </>
  )
}
