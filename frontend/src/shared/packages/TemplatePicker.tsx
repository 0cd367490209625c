import { Autocomplete, Select } from '@mantine/core'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import { useDefinitions } from '../../api/queries'
import type { Definition } from '../../api/types'
import { t } from '../../text'
import type { Files } from './files'

const kinds = ['greeting', 'sql', 'http', 'file', 'workflow'] as const

export interface TemplateChoice {
  kind: (typeof kinds)[number]
  connection: string
  driver?: string | undefined
}

export const greeting: TemplateChoice = { kind: 'greeting', connection: '' }

const types: Record<string, readonly string[]> = { sql: ['sql'], http: ['http'], file: ['folder', 'sftp', 'ftp', 'smb', 's3'] }

const field = ({ spec }: Definition, name: string) => getAt(spec, [name]) as string | undefined

/** The outgoing connections that a template of this kind can use. */
export const connectionsFor = (kind: string, all: readonly Definition[]): Definition[] =>
  all.filter((one) => types[kind]?.includes(field(one, 'type') ?? 'http'))

export const driverOf = (connection: Definition | undefined): string | undefined => connection && (field(connection, 'driver') ?? 'postgres')

/** The files of the chosen template, or undefined for one that is bundled with the app. */
export async function chosenFiles(cluster: string, { kind, connection, driver = '' }: TemplateChoice, name: string, language: string): Promise<Files | undefined> {
  if (!types[kind]) return undefined
  const { files } = await api.starterCode(cluster, { body: { name, language, target: kind, connection: connection.trim() || name, driver } })
  return files
}

/** Chooses what a new package starts from, and the connection that it uses. */
export function TemplatePicker({ cluster, value, onChange }: { cluster: string; value: TemplateChoice; onChange: (next: TemplateChoice) => void }) {
  const all = useDefinitions(cluster, 'outgoing').data ?? []
  const choose = (kind: TemplateChoice['kind'], connection = connectionsFor(kind, all)[0]?.name ?? '') =>
    onChange({ kind, connection, driver: kind === 'sql' ? driverOf(all.find((one) => one.name === connection)) : undefined })
  return (
    <div className="row">
      <Select
        className="grow" label={t('template.label')} allowDeselect={false} value={value.kind} data={kinds.map((kind) => ({ value: kind, label: t(`template.kind.${kind}`) }))}
        onChange={(kind) => choose(kinds.find((one) => one === kind) ?? 'greeting')}
      />
      {types[value.kind] && (
        <Autocomplete
          className="grow" label={t('guide.connection')} maxLength={150} limit={50} data={connectionsFor(value.kind, all).map((one) => one.name)}
          value={value.connection} onChange={(name) => choose(value.kind, name)}
        />
      )}
    </div>
  )
}
