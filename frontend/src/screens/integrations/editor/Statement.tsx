// The settings of a target that runs a SQL statement.
import { Checkbox } from '@mantine/core'
import { getAt, type Path } from '../../../api/pointer'
import type { IntegrationTarget } from '../../../api/types'
import { zoneNames } from '../../../shared/jobs/zones'
import { t } from '../../../text'
import { AddedName } from './AddedName'
import { Connection } from './Connection'
import { useEditing } from './context'
import { Check, Choice, More, Text } from './controls'
import { responseName } from './responses'
import { hasTimeParameter, mayFindNoRow, statementExample } from './statements'

export function StatementSettings({ at, target }: { at: Path; target: IntegrationTarget }) {
  const { draft, existing, set } = useEditing()
  const connection = [...draft.definitions, ...existing].find((one) => one.kind === 'outgoing' && one.name === target.connection)
  const onMissing = [...at, 'statement', 'on_missing']
  return (
    <>
      <Connection at={[...at, 'connection']} types={['sql']} />
      <Text at={[...at, 'statement', 'sql']} label="builder.statement" help="builder.statement.help" rows={3} placeholder={statementExample(getAt(connection?.spec, ['driver']))} />
      {mayFindNoRow(target) && (
        <Choice at={onMissing} label="builder.statement.onMissing" group="statementMissing" values={['reject', 'skip']} onChange={(next) => set(onMissing, next === 'skip' ? next : undefined)} />
      )}
      {hasTimeParameter(target) && <Text at={[...at, 'zone']} label="builder.statement.zone" help="builder.statement.zone.help" offers={['UTC', draft.model.source.zone ?? '', ...zoneNames()]} />}
      <Check at={[...at, 'statement', 'repeatable']} label="builder.statement.repeatable" help="builder.statement.repeatable.help" />
    </>
  )
}

export function ReturnedRow({ index, target }: { index: number; target: IntegrationTarget }) {
  const { draft: { model }, set } = useEditing()
  const at = ['targets', index]
  const isUsed = target.response !== undefined
  return (
    <More title={t('builder.statement.response')} open={isUsed}>
      <Checkbox
        label={t('builder.statement.response.use')} description={t('builder.statement.response.use.help')} checked={isUsed}
        onChange={(event) => set([...at, 'response'], event.currentTarget.checked ? responseName(model, target) : undefined)}
      />
      {isUsed && <AddedName each={target.each} at={[...at, 'response']} label="builder.response.name" help="builder.response.name.help" />}
      {isUsed && <Text at={[...at, 'response_example']} label="builder.statement.response.example" help="builder.statement.response.example.help" rows={2} placeholder='{"id": 1001}' />}
    </More>
  )
}
