// Provides the sample, and shows how its fields differ from the expected ones.
import { Button, Select, Textarea, TextInput } from '@mantine/core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { base64Of } from '../../../api/base64'
import type { Opened } from '../../../api/files'
import * as api from '../../../api/operations'
import type { IntegrationSample } from '../../../api/types'
import { titleOf } from '../../../shared/messages/words'
import { pickFiles } from '../../../shared/ui/file'
import { Failed, Shown } from '../../../shared/ui/states'
import { type Key, t, time } from '../../../text'
import { useEditing } from './context'
import { type Draft, put } from './draft'
import { missingFields } from './missing'
import { sourceKind } from './parts'
import { pathLabel, pathOptions } from './paths'
import { originOf } from './sync'

const maxSample = 2 << 20

/** Of a large file with one record per line, or one that is not parsed, the start is enough. */
async function sampleOf(file: Opened['files'][number], isBytes: boolean): Promise<IntegrationSample> {
  const content = await file.content()
  const isLarge = content.size > maxSample
  if (isLarge && !isBytes && /\.(zip|gz|xlsx|json|xml)$/i.test(file.name)) throw new Error(t('builder.error.size'))
  if (content.size === 0) throw new Error(t('builder.error.empty'))
  const bytes = new Uint8Array(await content.slice(0, maxSample).arrayBuffer())
  return { name: file.name, content: base64Of(isLarge ? bytes.slice(0, bytes.lastIndexOf(10) + 1 || maxSample) : bytes) }
}

/** Restores the expected fields where a difference is unresolved, so that the next sample is compared with them too. */
function withExpectedFields(draft: Draft): Draft {
  const { opened, analysis, model } = draft
  if (!opened || !analysis) return draft
  const missing = (opened.model.source.fields ?? []).filter(({ path }) => analysis.removed.includes(path))
  if (missing.length === 0) return draft
  const others = (model.source.fields ?? []).filter(({ path }) => !analysis.added.includes(path) && !missing.some((one) => one.path === path))
  return put(draft, ['model', 'source', 'fields'], [...others, ...missing])
}

export const withSample = (draft: Draft, sample: IntegrationSample | undefined): Draft =>
  ({ ...withExpectedFields(draft), sample: sample && { ...sample, meta: draft.sample?.meta ?? {} }, newSample: true, analysis: undefined })

/** Provides a sample of a lookup's file. It is needed while that file is not in its folder. */
export function LookupSample({ step }: { step: number }) {
  const { draft, edit } = useEditing()
  const { sample } = draft.steps[step] ?? {}
  const provide = (next: IntegrationSample | undefined) => edit((now) => put(put(now, ['steps', step, 'sample'], next), ['steps', step, 'settings'], undefined))
  const upload = useMutation({ gcTime: 0, mutationFn: (file: Opened['files'][number]) => sampleOf(file, false), onSuccess: provide })
  const pick = () => pickFiles({ title: t('builder.sample') }, ({ files: [file] }) => file && upload.mutate(file))
  return (
    <>
      <div className="row wrap">
        <Button variant="default" loading={upload.isPending} onClick={pick}>{t('builder.lookup.sample')}</Button>
        {sample && <span className="small quiet">{sample.name}</span>}
        {sample && <Button variant="subtle" color="gray" onClick={() => provide(undefined)}>{t('builder.lookup.sample.remove')}</Button>}
      </div>
      {upload.error && <Failed error={upload.error} />}
    </>
  )
}

export function SampleInput() {
  const { cluster, draft: { model, sample, newSample, origin, preview }, fields, edit } = useEditing()
  const { source } = model
  const [mode, setMode] = useState<'paste' | 'message'>()
  const provide = (next: IntegrationSample | undefined) => edit((now) => withSample(now, next))
  const upload = useMutation({ gcTime: 0, mutationFn: (file: Opened['files'][number]) => sampleOf(file, source.format === 'bytes' && !source.entries), onSuccess: provide })
  const toggle = (next: typeof mode) => {
    upload.reset()
    setMode(next === mode ? undefined : next)
  }
  const pick = () => {
    toggle(undefined)
    pickFiles({ title: t('builder.sample') }, ({ files: [file] }) => file && upload.mutate(file))
  }
  const isDevice = ['modbus', 'opcua'].includes(sourceKind(source))
  const first = sample || preview?.data ? 'default' : 'filled'
  const fetchButton = (label: Key) => <Button variant={first} onClick={() => provide({ fetch: true })}>{t(label)}</Button>
  const isOutdated = sample?.fetch && !newSample && origin !== originOf(model)
  return (
    <>
      <div className="row wrap">
        {isDevice && fetchButton('builder.sample.reading')}
        {source.channel ? !isDevice && <Button variant={first} onClick={pick}>{t('builder.sample.upload')}</Button> : fetchButton('builder.sample.fetch')}
        <Button variant="default" aria-pressed={mode === 'paste'} onClick={() => toggle('paste')}>{t('builder.sample.paste')}</Button>
        {source.channel && <Button variant="default" aria-pressed={mode === 'message'} onClick={() => toggle('message')}>{t('builder.sample.message')}</Button>}
      </div>
      {isOutdated && <p className="small warn-text" role="status">{t('builder.sample.outdated')}</p>}
      {mode === 'paste' && (
        <Textarea
          label={t('builder.sample.text')} className="builder-code" minRows={3} maxRows={8} spellCheck={false} autoFocus
          onChange={({ currentTarget: { value } }) => provide(value.trim() === '' ? undefined : { content: base64Of(new TextEncoder().encode(value)) })}
        />
      )}
      {mode === 'message' && <MessageSelect cluster={cluster.id} onChange={(message) => provide({ message })} />}
      {upload.isError && <Failed error={upload.error} />}
      {sample && fields.some((one) => one.path === '$meta.topic') && (
        <TextInput label={t('builder.sample.topic')} value={(sample.meta?.['topic'] ?? '') as string} onChange={({ currentTarget: { value } }) => edit((now) => put(now, ['sample', 'meta', 'topic'], value || undefined))} />
      )}
    </>
  )
}

/** The sender and subject of a mail's sample. It is shown beside every part, because a filter on them can skip all records. */
export function SampleMail() {
  const { draft: { model, sample = model.sample ? { records: model.sample } : undefined }, fields, edit } = useEditing()
  if (!sample || !fields.some((one) => one.path === '$meta.sender')) return null
  const input = (name: string, label: Key) => (
    <TextInput
      label={t(label)} spellCheck={false} value={(sample.meta?.[name] ?? '') as string}
      onChange={({ currentTarget: { value } }) => edit((now) => put(now, ['sample'], put(now.sample ?? sample, ['meta', name], value || undefined)))}
    />
  )
  return <div className="builder-grid">{input('sender', 'builder.sample.sender')}{input('subject', 'builder.sample.subject')}</div>
}

function MessageSelect({ cluster, onChange }: { cluster: string; onChange: (id: string) => void }) {
  const recent = useQuery({
    queryKey: ['sample-messages', cluster], gcTime: 0,
    queryFn: async ({ signal }) => (await api.listMessages(cluster, { limit: 1000 }, { signal })).items.filter((one) => one.input),
  })
  return (
    <Shown of={recent}>
      {(items) => (items.length === 0
        ? <p className="small quiet">{t('builder.message.none')}</p>
        : (
          <Select
            label={t('builder.message')} description={t('builder.message.help')} searchable limit={50} allowDeselect={false} onChange={(id) => id !== null && onChange(id)}
            data={items.map((one) => ({ value: one.id, label: `${time(one.at)} · ${titleOf(one)} · ${one.cid}` }))}
          />
        ))}
    </Shown>
  )
}

/** Lists the fields that the sample lacks, each with the new field that can replace it. */
export function ShapeChanges() {
  const { draft: { analysis, opened, model }, edit } = useEditing()
  const { added = [], removed = [], renamed = {} } = analysis ?? {}
  const missing = missingFields({ analysis, opened, model })
  if (missing.length === 0 && (!opened || added.length === 0)) return null
  const without = (draft: Draft, from: string, to = '') => put(draft, ['analysis'], { ...analysis, removed: removed.filter((one) => one !== from), added: added.filter((one) => one !== to) })
  const replace = (from: string, to: string) => edit((now) => ({ ...without(now, from, to), renames: [...now.renames, { from, to }] }))
  const allow = (path: string) => {
    const fields = model.source.fields ?? []
    const field = [...fields, ...opened?.model.source.fields ?? []].find((one) => one.path === path)
    edit((now) => put(without(now, path), ['model', 'source', 'fields'], [...fields.filter((one) => one.path !== path), { ...field, path, optional: true }]))
  }
  return (
    <section className={`box builder-stack builder-shape ${missing.length > 0 ? 'warn' : ''}`} aria-label={t('builder.shape')}>
      <strong>{t('builder.shape')}</strong>
      {missing.map((path) => {
        const likely = added.find((one) => one === renamed[path])
        return (
          <div key={path} className="row wrap" role="group" aria-label={t('builder.shape.missing', { name: pathLabel(path) })}>
            <span>{t('builder.shape.missing', { name: pathLabel(path) })}</span>
            {likely && <Button onClick={() => replace(path, likely)}>{t('builder.shape.use', { name: pathLabel(likely) })}</Button>}
            {added.some((one) => one !== likely) && <Select aria-label={t('builder.shape.replace')} placeholder={t('builder.shape.replace')} searchable data={pathOptions(added)} onChange={(to) => to && replace(path, to)} />}
            <Button variant="default" onClick={() => allow(path)}>{t('builder.shape.optional')}</Button>
          </div>
        )
      })}
      {added.length > 0 && <p className="small builder-wrap">{t('builder.shape.added', { names: added.map(pathLabel).join(', ') })}</p>}
    </section>
  )
}
