// Completion and hover for one file. A failure of the checker is shown under Problems, not here.
import { parse } from 'yaml'
import { isObject } from '../../../api/pointer'
import { useDefinitions, useKinds, useServices } from '../../../api/queries'
import type { Cluster } from '../../../api/types'
import type { CompletionSource, HoverSource } from '../../../shared/code/types'
import { useVariables } from '../../../shared/form/variables'
import { type Files, settingsFile, textOf } from '../../../shared/packages/files'
import { valueText } from '../../../shared/values/binding'
import { ask, sourceOf } from './client'
import { completeName } from './names'

export function useCompletions(cluster: Cluster, files: Files, path: string): { completions: CompletionSource; hover: HoverSource } {
  const services = useServices(cluster.id).data ?? []
  const outgoings = useDefinitions(cluster.id, 'outgoing').data ?? []
  const values = useVariables(cluster.id, useKinds(cluster.id).data?.some((kind) => kind.name === 'variable') === true).data ?? []
  const positionOf = ({ text, offset }: { text: string; offset: number }) => ({ ...sourceOf({ ...files, [path]: { text } }), path, offset })
  return {
    completions: async (cursor) => {
      const connections = outgoings.map(({ name, spec }) => ({ name, type: isObject(spec) && typeof spec.type === 'string' ? spec.type : 'http' }))
      const variables = [...values].map(([name, value]) => ({ name, value: valueText(value).slice(0, 60) }))
      const named = completeName({ services, connections, variables, settings: settingsOf(files) }, cursor)
      if (named || !(cursor.explicit || /[\p{ID_Continue}$."'/]/u.test(cursor.text[cursor.offset - 1] ?? ''))) return named
      const at = { ...positionOf(cursor), explicit: cursor.explicit }
      const found = await ask('completions', at).catch(() => null)
      return found && { ...found, options: found.options.map((one) => ({ ...one, info: () => ask('details', { ...at, label: one.label }).catch(() => undefined) })) }
    },
    hover: (cursor) => ask('hover', positionOf(cursor)).catch(() => undefined),
  }
}

function settingsOf(files: Files): string[] {
  try {
    const tree: unknown = parse(textOf(files[settingsFile]))
    return isObject(tree) && isObject(tree.settings) ? Object.keys(tree.settings) : []
  } catch {
    return [] // the cluster's check reports the error
  }
}
