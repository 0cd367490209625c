// Lists the parts of the support bundle and saves those that the user selects.
import { Button, Checkbox } from '@mantine/core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { saveFile } from '../../api/files'
import * as api from '../../api/operations'
import type { Cluster } from '../../api/types'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { notify } from '../../shared/ui/notice'
import { Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'

/** The same name as that of `signalbox support`. */
const fileName = () => `signalbox-support-${new Date().toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-')}.zip`

export function SupportBundle({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const [without, setWithout] = useState<string[]>([])
  const parts = useQuery({
    queryKey: ['c', cluster.id, 'support-parts'],
    queryFn: async ({ signal }) => (await api.listSupportParts(cluster.id, {}, { signal })).items ?? [],
  })
  const save = useMutation({
    mutationFn: () => saveFile(fileName(), api.support.request(cluster.id, { without }), t('diagnostics.bundle')),
    onSuccess: (where) => {
      if (where === undefined) return
      notify(t('export.saved', { where }))
      onClose()
    },
  })
  const toggle = (name: string) => setWithout(without.includes(name) ? without.filter((other) => other !== name) : [...without, name])
  return (
    <Dialog title={t('diagnostics.bundle')} size="lg" onClose={onClose}>
      <p>{t('diagnostics.bundle.help')}</p>
      <Shown of={parts}>
        {(list) => list.map((part) => <Checkbox key={part.name} mb="xs" label={part.files} description={part.help} checked={!without.includes(part.name)} disabled={save.isPending} onChange={() => toggle(part.name)} />)}
      </Shown>
      {save.isError && <Failed error={save.error} />}
      <div className="row end" style={{ marginTop: 'var(--sb-4)' }}>
        <span className="grow"><CopyCommand cluster={cluster} words={['support', ...(without.length > 0 ? ['--without', without.join(',')] : [])]} /></span>
        <span className="quiet small" role="status">{save.isPending && t('diagnostics.bundle.collecting')}</span>
        <Button variant="default" onClick={onClose}>{t('action.close')}</Button>
        <Button disabled={without.length >= (parts.data?.length ?? 0)} loading={save.isPending} onClick={() => save.mutate()}>{t('diagnostics.bundle.download')}</Button>
      </div>
    </Dialog>
  )
}
