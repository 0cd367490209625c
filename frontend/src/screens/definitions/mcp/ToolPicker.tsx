// Selects the services that an MCP channel offers as tools.
import { Button, Checkbox, Select } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { getAt } from '../../../api/pointer'
import { useServices } from '../../../api/queries'
import type { Service } from '../../../api/types'
import { inputId, useForm } from '../../../shared/form/context'
import { Faults } from '../../../shared/form/Fields'
import { Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { type ListedTool, listedTools, toolsPath } from './listed'
import './mcp.css'

export function ToolPicker({ cluster }: { cluster: string }): ReactNode {
  return <Shown of={useServices(cluster)}>{(services) => <Picker services={services} />}</Shown>
}

function Picker({ services }: { services: readonly Service[] }) {
  const form = useForm()
  const [search, setSearch] = useState('')
  const tools = listedTools(form.spec)
  const stored = getAt(form.spec, toolsPath)
  const items: unknown[] = Array.isArray(stored) ? stored : []
  const put = (next: unknown[]) => form.change(toolsPath, next.length === 0 ? undefined : next)
  const add = (service: string | null) => {
    if (service !== null) put([...items, { service }])
    setSearch('')
  }
  const others = services.filter(({ name, hash }) => hash && !tools.some((tool) => tool.service === name))
  return (
    <div className="mcp-picker">
      {tools.length === 0 && <div className="quiet small">{t(others.length === 0 ? 'mcp.noServices' : 'mcp.noTools')}</div>}
      {tools.map((tool, i) => (
        <Row key={`${i} ${tool.service}`} index={i} tool={tool} service={services.find(({ name }) => name === tool.service)} onRemove={() => put(items.toSpliced(i, 1))} />
      ))}
      {tools.length > 0 && <div className="quiet small">{t('mcp.readOnly.help')}</div>}
      {!form.readOnly && (
        <Select
          id={inputId(form, toolsPath)} searchable limit={100} maw={420} aria-label={t('mcp.add')} placeholder={t('mcp.add')} nothingFoundMessage={t('mcp.add.none')}
          data={others.map(({ name }) => name)} value={null} searchValue={search} onSearchChange={setSearch} onChange={add}
          renderOption={({ option }) => <span>{option.value} <span className="quiet">{others.find(({ name }) => name === option.value)?.doc}</span></span>}
        />
      )}
    </div>
  )
}

function Row({ index, tool, service, onRemove }: { index: number; tool: ListedTool; service: Service | undefined; onRemove: () => void }) {
  const { change, readOnly } = useForm()
  const at = [...toolsPath, index]
  const name = tool.service
  return (
    <div className="mcp-row">
      <div className="grow">
        <strong>{name}</strong> {service?.workflow && <span className="badge" data-tone="accent">{t('workflows.workflow')}</span>}
        {service?.doc ? <div className="quiet small">{service.doc}</div> : <div className="warn-text small">{t(warningOf(service))}</div>}
        {[at, [...at, 'service'], [...at, 'read_only']].map((place) => <Faults key={place.join()} at={place} />)}
      </div>
      {/* Starting a run is a write. */}
      <Checkbox
        label={t('mcp.readOnly')} aria-label={t('mcp.readOnly.of', { name })} checked={tool.readOnly} disabled={readOnly || (service?.workflow === true && !tool.readOnly)}
        onChange={(event) => change([...at, 'read_only'], event.currentTarget.checked || undefined)}
      />
      {!readOnly && <Button variant="subtle" px="sm" color="red" aria-label={t('mcp.remove', { name })} onClick={onRemove}>✕</Button>}
    </div>
  )
}

function warningOf(service: Service | undefined) {
  if (!service) return 'form.noSuch'
  return service.running ? 'mcp.noDescription' : 'mcp.unavailable'
}
