// How to restore: a running cluster cannot restore itself, so the backup goes to a new host.
import { Button } from '@mantine/core'
import { useFixed } from '../../api/queries'
import { useStatus } from '../../api/status'
import type { Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { restoreSteps } from './restore'

export function RestorePanel({ cluster }: { cluster: Cluster }) {
  const status = useStatus(cluster.id)
  const isNodeConsole = useFixed()
  return (
    <Panel title={t('restore.title')}>
      <div className="box warn" style={{ maxWidth: 760 }}>{t('restore.warn')}</div>
      <p>{t('restore.help')}</p>
      {!isNodeConsole && <p><Button variant="default" component="a" href={href(['setup'], { action: 'restore' })}>{t('restore.wizard')}</Button></p>}
      <details className="fold">
        <summary>{t('restore.commands.show')}</summary>
        <p>{t(isNodeConsole ? 'restore.commands' : 'restore.commands.instead')}</p>
        <Shown of={status}>
          {({ odb }) => (
            <ol style={{ maxWidth: 760, paddingLeft: 'var(--sb-5)' }}>
              {restoreSteps(odb.kind).map(([text, words]) => <li key={text} style={{ marginBottom: 'var(--sb-2)' }}>{t(text)}<CopyCommand open words={words} /></li>)}
            </ol>
          )}
        </Shown>
      </details>
    </Panel>
  )
}
