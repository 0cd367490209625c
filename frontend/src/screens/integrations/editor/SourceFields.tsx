import { Checkbox, NativeSelect } from '@mantine/core'
import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Path } from '../../../api/pointer'
import type { IntegrationSourceField } from '../../../api/types'
import { t } from '../../../text'
import { optionText, useEditing, useSetting } from './context'
import { AddNamed, IconButton, More, valueTypes } from './controls'
import { escapeName, pathLabel } from './paths'
import { Notation } from './Value'

/** The fields that a source or a lookup provides. In `flat` records, a dot is part of a name. */
export function SourceFields({ at, flat = false, hl7 = false, children }: { at: Path; flat?: boolean; hl7?: boolean; children?: ReactNode }) {
  const { set, problems } = useEditing()
  const [fields = []] = useSetting<IntegrationSourceField[]>(at)
  const types = valueTypes.map((value) => ({ value, label: optionText('type', value) }))
  const pathOf = (name: string): string => {
    const list = (hl7 && /^\w{3}\[\]\./.exec(name)?.[0]) || ''
    return flat || hl7 ? list + escapeName(name.slice(list.length)) : name
  }
  // A field's own notation is rare, so it appears only where it is set or needed.
  const hasNotation = (i: number): boolean => !!fields[i]?.read || problems.some((one) => one.at === [...at, i, 'read'].join('.'))
  const retype = (i: number, type: string): void => set([...at, i], { ...fields[i], type, read: undefined })
  const anyNotation = fields.some((_, i) => hasNotation(i))
  return (
    <More key={String(anyNotation)} open={anyNotation} title={t('builder.fields.count', { n: fields.length })}>
      <p className="small quiet">{t('builder.optional.help')}</p>
      {fields.map(({ path, type = 'text', optional = false }, i) => (
        <div key={path} role="group" aria-label={pathLabel(path)}>
          <div className="row">
            <span className="grow builder-wrap">{pathLabel(path)}</span>
            <NativeSelect aria-label={t('builder.typeOf')} data={types} value={type} onChange={(event) => retype(i, event.currentTarget.value)} />
            <Checkbox label={t('builder.optional')} checked={optional} onChange={(event) => set([...at, i, 'optional'], event.currentTarget.checked || undefined)} />
            <IconButton icon={X} label={t('builder.removeNamed', { name: pathLabel(path) })} onClick={() => set([...at, i], undefined)} />
          </div>
          {hasNotation(i) && <Notation at={[...at, i, 'read']} label="builder.read" type={type === 'text' ? 'decimal' : type} placeholder={t('builder.read.same')} />}
        </div>
      ))}
      <AddNamed label="builder.field.new" used={fields.map((one) => pathLabel(one.path))} onAdd={(name) => set([...at, fields.length], { path: pathOf(name), optional: true })} />
      {children}
    </More>
  )
}
