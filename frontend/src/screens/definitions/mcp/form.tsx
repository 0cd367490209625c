// Adapts the form of a channel to MCP: it has tools instead of a service.
import type { Cluster, Kind } from '../../../api/types'
import { getAt } from '../../../api/pointer'
import { isMcp } from '../../../shared/activity/summary'
import type { FormContext } from '../../../shared/form/context'
import { hasFault } from '../../../shared/form/layout'
import type { Field } from '../../../shared/form/model'
import { AgentKey } from './AgentKey'
import { toolsPath } from './listed'
import { ToolPicker } from './ToolPicker'

interface Shown {
  fields: Field[]
  form: FormContext
}

/** Settings that an MCP channel rejects or ignores. They are shown only while they have a value. */
const unused = ['answer', 'async', 'csv', 'params', 'status', 'upgrade', 'xml', 'zato']

/** The channel's service becomes its first tool. */
function convertToMcp({ spec, change }: FormContext): void {
  const service = getAt(spec, ['service'])
  change(['method'], 'POST')
  change(['service'], undefined)
  if (service) change(toolsPath, [{ service }])
}

/** Other kinds pass through unchanged. */
export function withMcpForm(cluster: Cluster, kind: Kind, { fields, form }: Shown): Shown {
  if (kind.name !== 'channel') return { fields, form }
  const change: FormContext['change'] = (path, value) => {
    form.change(path, value)
    if (path.join() === 'body' && value === 'mcp') convertToMcp(form)
  }
  if (!isMcp(form.spec)) return { fields, form: { ...form, change } }
  const shown = fields.filter(({ name }) => !unused.includes(name) || getAt(form.spec, [name]) !== undefined || hasFault(form, [name]))
  const inputs = { ...form.inputs, '/mcp/tools': () => <ToolPicker cluster={cluster.id} /> }
  const after = { ...form.after, '/security': <AgentKey cluster={cluster} /> }
  return { fields: shown, form: { ...form, inputs, after } }
}
