// What an HTTP or SOAP target does with its response: when it counts as a success, and whether later targets use it.
import { Checkbox } from '@mantine/core'
import type { IntegrationTarget } from '../../../api/types'
import { t } from '../../../text'
import { AddedName } from './AddedName'
import { Condition } from './Condition'
import { EditingContext, useEditing } from './context'
import { KindSelect, More, Text } from './controls'
import { acceptsErrors, responseName, successChecks, successCheckOf, withAcceptedErrors, withSuccessCheck } from './responses'

export function ResponseSettings({ index, target }: { index: number; target: IntegrationTarget }) {
  const editing = useEditing()
  const { draft: { model, preview }, set } = editing
  const at = ['targets', index]
  const check = successCheckOf(target)
  const isUsed = target.response !== undefined
  const own = preview?.stages.at(-1)?.responses?.[index]?.own ?? []
  return (
    <More title={t('builder.response.title')} open={isUsed || check !== 'errors' || index < model.targets.length - 1}>
      <KindSelect label="builder.response.success" group="success" kinds={successChecks} value={check} onChange={(next) => set(at, withSuccessCheck(target, next))} />
      {target.success_when && (
        <EditingContext value={{ ...editing, fields: own, examples: new Map() }}>
          <Condition at={[...at, 'success_when']} />
          <Checkbox label={t('builder.response.acceptErrors')} checked={acceptsErrors(target)} onChange={(event) => set(at, withAcceptedErrors(target, event.currentTarget.checked))} />
        </EditingContext>
      )}
      <Checkbox
        label={t('builder.response.use')} description={t('builder.response.use.help')} checked={isUsed}
        onChange={(event) => set([...at, 'response'], event.currentTarget.checked ? responseName(model, target) : undefined)}
      />
      {isUsed && <AddedName each={target.each} at={[...at, 'response']} label="builder.response.name" help="builder.response.name.help" />}
      {(isUsed || target.success_when) && (
        <Text at={[...at, 'response_example']} label="builder.response.example" help="builder.response.example.help" rows={2} placeholder={'{"id": "1001", "status": "created"}'} />
      )}
    </More>
  )
}
