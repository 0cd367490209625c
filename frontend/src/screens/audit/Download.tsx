// Saves every audit entry that matches the filter, with the recorded values.
import { Button, Menu } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { Download as DownloadIcon } from 'lucide-react'
import { saveFile } from '../../api/files'
import * as api from '../../api/operations'
import type { AuditEntry } from '../../api/types'
import { type Column, csv } from '../../shared/list/rows'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { t } from '../../text'

const fields = (['seq', 'at', 'node', 'actor', 'source', 'addr', 'action', 'subject', 'outcome', 'detail', 'revision', 'cid', 'hash'] as const)
  .map((name): Column<AuditEntry> => ({ id: name, title: name, value: (row) => row[name] }))

export function Download({ cluster, filter }: { cluster: string; filter: Record<string, string> }) {
  const save = useMutation({
    mutationFn: async (format: 'csv' | 'json') => {
      const all = await allEntries(cluster, filter)
      const content = format === 'json' ? JSON.stringify(all, null, 1) + '\n' : csv(all, fields)
      return saveFile(`audit.${format}`, new Blob([content], { type: format === 'json' ? 'application/json' : 'text/csv' }), t('audit.save'))
    },
    onSuccess: (where) => { if (where) notify(t('export.saved', { where })) },
    onError: notifyFailure,
  })
  return (
    <Menu position="bottom-end">
      <Menu.Target><Button variant="default" loading={save.isPending} leftSection={<DownloadIcon size={14} aria-hidden />}>{t('audit.export')}</Button></Menu.Target>
      <Menu.Dropdown>
        <Menu.Item onClick={() => save.mutate('csv')}>{t('audit.csv')}</Menu.Item>
        <Menu.Item onClick={() => save.mutate('json')}>{t('audit.json')}</Menu.Item>
      </Menu.Dropdown>
    </Menu>
  )
}

async function allEntries(cluster: string, filter: Record<string, string>): Promise<AuditEntry[]> {
  const all: AuditEntry[] = []
  for (let before: number | undefined; ;) {
    const page = await api.listAudit(cluster, { ...filter, limit: 1000, before })
    all.push(...(page.items ?? []))
    if (!page.next) return all
    before = Number(page.next)
  }
}
