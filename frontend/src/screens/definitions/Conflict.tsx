// Somebody else was faster: what they changed, what I changed, and where both meet.
import { Button } from '@mantine/core'
import { useState } from 'react'
import type { Cluster, Definition } from '../../api/types'
import { DiffTable, show } from '../../shared/changes/Diff'
import { TakeSide } from '../../shared/changes/TakeSide'
import type { Field } from '../../shared/form/model'
import { pointerTitle } from '../../shared/form/titles'
import { Dialog } from '../../shared/ui/Dialog'
import { decide, merge } from '../../shared/values/diff'
import { t } from '../../text'
import { ChangedBy } from './Writer'

interface Props {
  cluster: Cluster
  fields: Field[]
  base: unknown
  mine: unknown
  theirs: Definition
  onMerged: (spec: unknown) => void
  onClose: () => void
}

export function Conflict({ cluster, fields, base, mine, theirs, onMerged, onClose }: Props) {
  const result = merge(base, theirs.spec, mine)
  const [choices, setChoices] = useState<ReadonlyMap<string, boolean>>(new Map())
  return (
    <Dialog onClose={onClose} title={t('conflict.title')} size="xl">
      <p>{t('conflict.what', { version: theirs.version })} <ChangedBy cluster={cluster} definition={theirs} />. {t('conflict.safe')}</p>
      <h2>{t('conflict.theirs')}</h2>
      <DiffTable changes={result.theirs} fields={fields} title={(pointer) => pointerTitle(fields, pointer)} heads={[t('conflict.base'), t('conflict.now')]} />
      <h2>{t('conflict.mine')}</h2>
      <DiffTable changes={result.mine} fields={fields} title={(pointer) => pointerTitle(fields, pointer)} heads={[t('conflict.base'), t('conflict.draft')]} />
      {result.conflicts.length > 0 && <h2>{t('conflict.both', { n: result.conflicts.length })}</h2>}
      {result.conflicts.map((conflict) => (
        <div className="box warn" key={conflict.pointer}>
          <div className="row wrap">
            <strong className="grow">{pointerTitle(fields, conflict.pointer) || '/'}</strong>
            <TakeSide place={conflict.pointer} mine={choices.get(conflict.pointer) === true} onMine={(mine) => setChoices(new Map(choices).set(conflict.pointer, mine))} />
          </div>
          <pre style={{ margin: 'var(--sb-2) 0 0', whiteSpace: 'pre-wrap' }}>
            {t('conflict.base')}: {show(conflict.base)}{'\n'}
            {t('conflict.now')}: {show(conflict.theirs)}{'\n'}
            {t('conflict.draft')}: {show(conflict.mine)}
          </pre>
        </div>
      ))}
      <div className="row end" style={{ marginTop: 'var(--sb-4)' }}>
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button onClick={() => onMerged(decide(result, choices))}>{t('conflict.go')}</Button>
      </div>
    </Dialog>
  )
}
