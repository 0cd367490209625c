// Runs a service of the draft with sample input, without deploying it.
import { Button, NativeSelect } from '@mantine/core'
import { Play } from 'lucide-react'
import { CodeEditor } from '../../shared/code/CodeEditor'
import { type Files, isPython } from '../../shared/packages/files'
import { t } from '../../text'
import type { Place } from './BuildMessages'
import type { Check } from './queries'
import './run.css'
import { TrialResult } from './TrialResult'
import type { Run } from './useRun'

export function RunTab({ name, files, check, run, onGo }: { name: string; files: Files; check: Check; run: Run; onGo: (place: Place) => void }) {
  const { service, trial, invalid } = run
  if (!service) return <p className="quiet small" role="status">{t(check.fresh || check.error !== undefined ? 'run.none' : 'check.running')}</p>
  const texts = { help: t('run.help'), live: t('run.live'), effects: t('run.effects') }
  return (
    <div className="run">
      <div className="run-input">
        <div className="row">
          <NativeSelect className="grow" aria-label={t('run.service')} data={run.services.map((one) => one.name)} value={service.name} disabled={trial.isPending} onChange={(event) => run.select(event.currentTarget.value)} />
          <Button leftSection={<Play size={14} aria-hidden />} disabled={invalid !== undefined} loading={trial.isPending} onClick={run.start}>{t('run.start')}</Button>
        </div>
        <CodeEditor fill label={t('run.input')} language="json" document={service.name} value={run.text} readOnly={trial.isPending} onChange={run.setText} onSave={run.start} />
        {invalid !== undefined && <div className="small bad-text" role="alert">{invalid}</div>}
      </div>
      <section className="run-result" tabIndex={0} aria-label={t('run.result')}>
        <TrialResult name={name} files={files} trial={trial} texts={texts} onGo={onGo} />
        {!trial.data && <p className="quiet small">{t(isPython(files) ? 'run.python' : 'run.unblocked')}</p>}
      </section>
    </div>
  )
}
