import { Braces, CodeXml, CornerDownLeft, Database, FileOutput, Send } from 'lucide-react'
import { connectionsFor, driverOf } from '../../shared/packages/TemplatePicker'
import { createTable, targets } from '../../shared/packages/templates'
import { href } from '../../shared/router/router'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'
import { Cards } from './Cards'
import { ConnectionSelect, type Form, ofKind, Text } from './fields'
import { defaults } from './plan'
import { usePythonObstacle } from './queries'

export function LanguageSection({ form: { cluster, choices, set } }: { form: Form }) {
  const obstacle = usePythonObstacle(cluster)
  const cards = [
    { value: 'typescript', icon: Braces, title: 'TypeScript', help: t('guide.typescript') },
    { value: 'python', icon: CodeXml, title: 'Python', help: obstacle?.reason ?? t('guide.python'), disabled: obstacle !== undefined },
  ] as const
  return (
    <Panel title={t('guide.language')} className="guide-section">
      <Cards label={t('guide.language')} cards={cards} value={choices.language} onChange={(language) => set({ language })} />
      {obstacle?.detail && <p className="small quiet">{obstacle.detail}</p>}
    </Panel>
  )
}

const icons = { sql: Database, http: Send, file: FileOutput, respond: CornerDownLeft }

export function TargetSection({ form }: { form: Form }) {
  const { choices, existing, errors, set } = form
  const { target, connection } = choices
  const cards = targets.map((value) => ({ value, icon: icons[value], title: t(`guide.target.${value}`), help: t(`guide.target.${value}.help`) }))
  const options = connectionsFor(target, ofKind(existing, 'outgoing'))
  const isNew = connection === ''
  return (
    <Panel title={t('guide.target')} className="guide-section">
      <Cards label={t('guide.target')} cards={cards} value={target} onChange={(next) => set({ target: next, connection: '' })} />
      {target !== 'respond' && (
        <div className="guide-fields">
          <ConnectionSelect
            create={t(`guide.new.${target}`)} options={options} value={connection} error={errors.connection}
            onChange={(name) => set({ connection: name, driver: driverOf(options.find((one) => one.name === name)) })}
          />
          {target === 'sql' && <Text form={form} field="table" label={t('guide.table')} />}
          {target === 'http' && (isNew ? <Text form={form} field="url" label={t('guide.url')} placeholder="https://api.example.com/orders" /> : <Text form={form} field="apiPath" label={t('guide.apiPath')} placeholder="/orders" />)}
          {target === 'file' && isNew && <Text form={form} field="outboxFolder" label={t('guide.outboxFolder')} />}
        </div>
      )}
      {target === 'sql' && <TableHelp form={form} />}
      {target === 'http' && isNew && <Text form={form} field="allow" label={t('guide.allow')} description={t('guide.allow.help')} placeholder="10.20.0.0/16" />}
      {target === 'file' && isNew && <p className="small quiet">{t('guide.folder.help')}</p>}
    </Panel>
  )
}

function TableHelp({ form: { cluster, choices } }: { form: Form }) {
  if (choices.connection === '') {
    const preset = JSON.stringify({ name: '', spec: { type: 'sql' } })
    return <p className="small quiet">{t('guide.sqlite.help')} <a href={href(['c', cluster.id, 'new', 'outgoing'], { preset })}>{t('guide.sql.server')}</a></p>
  }
  if (choices.driver === 'oracle') return <p className="small quiet">{t('guide.table.manual')} <code>{createTable(defaults(choices).table, 'oracle')}</code></p>
  return <p className="small quiet">{t('guide.table.help')}</p>
}
