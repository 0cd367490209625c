// The form of a kind that has one definition at most, and whose defaults apply without it.
import { type ReactNode, useMemo } from 'react'
import { isObject } from '../../api/pointer'
import { useDefinitions } from '../../api/queries'
import type { Cluster, Definition, Kind } from '../../api/types'
import { translated } from '../../shared/form/labels'
import { type Field, fieldsOfKind, prune } from '../../shared/form/model'
import { href } from '../../shared/router/router'
import { kindTitle } from '../../shared/ui/kinds'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { Editor } from './Editor'

/** A spec with the default of every field that it does not set. */
function withDefaults(fields: Field[], spec: unknown): Record<string, unknown> {
  const out = isObject(spec) ? { ...spec } : {}
  for (const { name, fields: inner, default: fallback } of fields) {
    const value = inner ? withDefaults(inner, out[name]) : out[name] ?? fallback
    if (value !== undefined && !(inner && isObject(value) && Object.keys(value).length === 0)) out[name] = value
  }
  return prune(fields, out)
}

export default function Settings({ cluster, kind }: { cluster: Cluster; kind: Kind }): ReactNode {
  const definitions = useDefinitions(cluster.id, kind.name)
  const stored = definitions.data?.[0]
  const page = (tab: string) => stored && { title: t(tab === 'yaml' ? 'tab.yaml' : 'tab.history'), to: href(['c', cluster.id, 'd', kind.name, stored.name], { tab }) }
  return (
    <div className="page">
      <PageHeader title={kindTitle(kind)} help={translated(kind.help)} command={{ cluster, words: ['list', kind.name] }} menu={[page('history'), page('yaml')]} />
      <Shown of={definitions}>{() => <Form key={stored?.id ?? ''} cluster={cluster} kind={kind} stored={stored} />}</Shown>
    </div>
  )
}

function Form({ cluster, kind, stored }: { cluster: Cluster; kind: Kind; stored: Definition | undefined }) {
  const fields = useMemo(() => fieldsOfKind(kind), [kind])
  const effective = useMemo(() => (stored ? { stored: { ...stored, spec: withDefaults(fields, stored.spec) } } : { defaults: withDefaults(fields, {}) }), [fields, stored])
  return <Editor cluster={cluster} kind={kind} fields={fields} {...effective} />
}
