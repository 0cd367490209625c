import { getAt } from '../../../api/pointer'

export const toolsPath = ['mcp', 'tools'] as const

export interface ListedTool {
  service: string
  readOnly: boolean
}

/** The tools of a draft, which can be malformed after an edit of its YAML. */
export function listedTools(spec: unknown): ListedTool[] {
  const tools = getAt(spec, toolsPath)
  return (Array.isArray(tools) ? tools : []).map((one: unknown) => {
    const service = getAt(one, ['service'])
    return { service: typeof service === 'string' ? service : '', readOnly: getAt(one, ['read_only']) === true }
  })
}
