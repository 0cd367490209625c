// The kinds of line of a source or a file, the loops of EDI, and the rows of a workbook.
import { Button, Checkbox, Select } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { ArrowDown, ArrowUp, X } from 'lucide-react'
import { useEffect, useRef } from 'react'
import type { Opened } from '../../../api/files'
import { getAt, type Path } from '../../../api/pointer'
import type { IntegrationLine, IntegrationLineExample, IntegrationOutput } from '../../../api/types'
import { pickFiles } from '../../../shared/ui/file'
import { Failed } from '../../../shared/ui/states'
import { t } from '../../../text'
import { ColumnMarker } from './ColumnMarker'
import { Columns, NameInput } from './Columns'
import { isWithin, useEditing, useError, useSetting } from './context'
import { AddButton, Check, Count, IconButton, More, Text } from './controls'
import { type Draft, freeName, moved, put } from './draft'
import { ancestry, hasTotals, isEdi, pathFromRecords, renamedPath, type Renaming, withPrefix, withReferences } from './layouts'

/** Scrolls to an element once its lines are proposed, because they need a check. */
function useReveal(hasLines: boolean) {
  const element = useRef<HTMLDivElement>(null)
  const hadLines = useRef(hasLines)
  useEffect(() => {
    if (hasLines && !hadLines.current) element.current?.scrollIntoView({ block: 'start' })
    hadLines.current = hasLines
  }, [hasLines])
  return element
}

export function SourceLayout() {
  const { draft: { model: { source }, sample, analysis }, edit } = useEditing()
  const { format = '', layout = [] } = source
  const heading = useReveal(layout.length > 0)
  const propose = sample && <Button variant="subtle" size="compact-xs" onClick={() => edit((now) => ({ ...now, newLayout: true }))}>{t('builder.layout.propose')}</Button>
  const lines = <Lines at={['source', 'layout']} format={format} examples={analysis?.lines} />
  if (isEdi(format)) return <More title={t('builder.layout.loops')}><p className="small quiet">{t('builder.layout.loops.help')}</p>{lines}{propose}</More>
  if (format === 'csv' && layout.length === 0) return <More title={t('builder.layout.several')}><p className="small quiet">{t('builder.layout.several.help')}</p>{propose ?? lines}</More>
  return (
    <>
      <div ref={heading} className="builder-heading"><h3>{t('builder.layout')}</h3>{propose}</div>
      {!source.columns && <p className="small quiet">{t(layout.length === 0 ? 'builder.layout.empty' : format === 'fixed' ? 'builder.layout.help' : 'builder.layout.several.help')}</p>}
      {layout.length > 1 && !hasTotals(layout) && <p className="small warn-text">{t('builder.layout.unverified')}</p>}
      {hasTotals(layout) && !hasTotals(layout, 'sum') && <p className="small warn-text">{t('builder.layout.unverifiedSums')}</p>}
      {!source.columns && lines}
    </>
  )
}

/** A long example retains its start and its trailer. */
async function exampleOf(file: Opened['files'][number]): Promise<string> {
  const lines = (await (await file.content()).text()).split(/(?<=\n)/)
  return (lines.length > 200 ? [...lines.slice(0, 50), ...lines.slice(-10)] : lines).join('').slice(0, 100_000)
}

export function FileLayout({ at, output: { format, layout = [] } }: { at: Path; output: IntegrationOutput }) {
  const { draft: { model, targets }, set } = useEditing()
  const index = Number(at[1])
  const example = model.targets[index]?.example
  const replace = (lines: IntegrationLine[] | undefined) => {
    for (const name of ['fields', 'each', 'unchanged']) set(['targets', index, name], undefined)
    set([...at, 'layout'], lines)
    set([...at, 'header'], undefined)
  }
  const provide = (text: string, isWhole: boolean) => {
    if (isWhole || !example) replace(undefined)
    set(['targets', index, 'example'], text)
  }
  const upload = useMutation({ gcTime: 0, mutationFn: exampleOf, onSuccess: (text) => provide(text, true) })
  const lines = <Lines at={[...at, 'layout']} format={format} examples={targets[index]?.description?.lines} />
  if (format !== 'fixed') {
    const start = format === 'xlsx' ? [{ name: 'item' }, { name: 'subtotal', bold: true }] : [{ name: 'line', starts: 'D', columns: [{ name: 'column1' }] }]
    const toggle = <Checkbox label={t(format === 'xlsx' ? 'builder.layout.rows' : 'builder.layout.several')} description={layout.length > 0 && format === 'xlsx' && t('builder.layout.rows.help')} checked={layout.length > 0} onChange={() => replace(layout.length > 0 ? undefined : start)} />
    return <>{toggle}{layout.length > 0 && lines}</>
  }
  return (
    <>
      <div className="builder-heading">
        <h3>{t('builder.layout')}</h3>
        <Button variant="subtle" size="compact-xs" loading={upload.isPending} onClick={() => pickFiles({ title: t('builder.example') }, ({ files: [file] }) => file && upload.mutate(file))}>{t('builder.layout.upload')}</Button>
        {example && <Button variant="subtle" size="compact-xs" onClick={() => replace(undefined)}>{t('builder.layout.propose')}</Button>}
      </div>
      {upload.error && <Failed error={upload.error} />}
      <Text at={['targets', index, 'example']} label="builder.example" help="builder.layout.example" rows={2} onChange={(text) => provide(text, false)} />
      {lines}
    </>
  )
}

/** Lets the records, the uses of a source's field, and the fields of a target follow a new name. */
function withRenaming(draft: Draft, at: Path, index: number, renaming: Renaming): Draft {
  const lines = (getAt(draft.model, at) ?? []) as IntegrationLine[]
  const renamed = put(draft, ['model', ...at], withReferences(lines, renaming))
  if (at[0] === 'targets') {
    const fields = draft.model.targets[Number(at[1])]?.fields
    return put(renamed, ['model', ...at.slice(0, 2), 'fields'], fields?.map((one) => ({ ...one, to: renamedPath(one.to, renaming, true) })))
  }
  const { source } = draft.model
  if (isEdi(source.format)) return draft
  const records = (source.request ?? source).records ?? ''
  const path = pathFromRecords(lines, index, records)
  const from = renaming.column === undefined ? path.slice(0, -1) : path + renaming.column
  const to = renaming.column === undefined ? renamedPath(from, renaming, false) : path + renaming.to
  const selected = put(renamed, ['model', 'source', ...(source.request ? ['request'] : []), 'records'], renamedPath(records, renaming, false) || undefined)
  return from === to ? selected : { ...selected, renames: [...selected.renames, { from, to }] }
}

function Lines({ at, format, examples }: { at: Path; format: string; examples: readonly IntegrationLineExample[] | undefined }) {
  const [lines = [], set] = useSetting<IntegrationLine[]>(at)
  const error = useError(at)
  const add = () => set([...lines, { name: isEdi(format) ? '' : freeName('line', (name) => lines.some((one) => one.name === name), '_'), ...(format === 'fixed' && lines.length > 0 && { starts: '?' }) }])
  return (
    <>
      {lines.map((line, i) => (
        <div key={i} className="builder-stack builder-nested" style={{ marginLeft: 14 * (ancestry(lines, i).length - 1) }} role="group" aria-label={line.name}>
          <Line at={at} format={format} lines={lines} index={i} line={line} example={examples?.length === lines.length ? examples[i] : undefined} />
        </div>
      ))}
      {error && <p className="small bad-text">{error}</p>}
      <AddButton label={isEdi(format) ? 'builder.layout.loop.add' : 'builder.layout.line.add'} onClick={add} />
    </>
  )
}

interface LineProps {
  at: Path
  format: string
  lines: readonly IntegrationLine[]
  index: number
  line: IntegrationLine
  example: IntegrationLineExample | undefined
}

function Line(props: LineProps) {
  const { at: all, format, lines, index, line, example } = props
  const { problems, edit, set } = useEditing()
  const at = [...all, index]
  const rename = (column: number | undefined, to: string) => edit((now) => {
    const from = column === undefined ? undefined : line.columns?.[column]?.name ?? ''
    const followed = from === '' || to === '' || line.name === '' ? now : withRenaming(now, all, index, { line: line.name, column: from, to })
    return put(followed, ['model', ...at, ...(column === undefined ? [] : ['columns', column]), 'name'], column === undefined ? to : to || undefined)
  })
  const settings = <LineSettings {...props} onRename={(name) => rename(undefined, name)} />
  if (format !== 'fixed' && format !== 'csv') return settings
  const notes = [line.name, t(line.once ? 'builder.layout.isOnce' : 'builder.layout.repeats'), example && example.count > 0 && t('builder.layout.count', { n: example.count })]
  const needsAttention = !line.columns?.length || problems.some((one) => !one.warning && isWithin(one.at, at.join('.')))
  return (
    <>
      <strong>{notes.filter(Boolean).join(' · ')}</strong>
      {format === 'fixed' && <ColumnMarker line={line} texts={example?.texts ?? []} onChange={(columns) => set([...at, 'columns'], columns)} />}
      <More title={t('builder.layout.columns', { n: line.columns?.length ?? 0 })} open={needsAttention}>
        {settings}
        <Columns at={[...at, 'columns']} lines={lines} line={line} cells={example?.cells} isFixed={format === 'fixed'} onRename={rename} />
      </More>
    </>
  )
}

function LineSettings({ at: all, format, lines, index, line, onRename }: LineProps & { onRename: (name: string) => void }) {
  const { set } = useEditing()
  const at = [...all, index]
  const isText = format === 'fixed' || format === 'csv'
  const earlier = [...new Set([...lines.slice(0, index).map((one) => one.name), line.under ?? ''])].filter(Boolean)
  const canPad = isText && index > 0 && index === lines.length - 1 && !line.once && !line.under
  const remove = () => set(all, lines.length > 1 ? lines.toSpliced(index, 1) : undefined)
  return (
    <>
      <div className="builder-line">
        <div className="builder-grid builder-narrow">
          <NameInput at={[...at, 'name']} label={t(isEdi(format) ? 'builder.layout.segment' : 'guide.name')} isLabelShown onRename={onRename} />
          {isText && <Text at={[...at, 'starts']} label={format === 'csv' ? 'builder.layout.firstCell' : 'builder.layout.starts'} onChange={(starts) => set(at, withPrefix(line, starts))} />}
          <Select label={t('builder.layout.under')} placeholder={t('builder.none')} error={useError([...at, 'under'])} data={earlier} value={line.under ?? null} onChange={(under) => set([...at, 'under'], under ?? undefined)} />
        </div>
        <IconButton icon={ArrowUp} label={t('builder.earlier')} disabled={index === 0} onClick={() => set(all, moved(lines, index, index - 1))} />
        <IconButton icon={ArrowDown} label={t('builder.later')} disabled={index === lines.length - 1} onClick={() => set(all, moved(lines, index, index + 1))} />
        <IconButton icon={X} label={t('builder.removeNamed', { name: line.name })} onClick={remove} />
      </div>
      {(isText || line.once || (format === 'xlsx' && line.under)) && <Check at={[...at, 'once']} label="builder.layout.once" />}
      {(canPad || !!line.pad_to) && <Count at={[...at, 'pad_to']} label="builder.layout.padTo" help="builder.layout.padTo.help" />}
      {format === 'xlsx' && <Check at={[...at, 'bold']} label="builder.layout.bold" />}
    </>
  )
}
