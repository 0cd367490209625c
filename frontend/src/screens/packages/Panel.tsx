// Below the editor: what is wrong with the package, its trials and its tests.
import { Button, Tabs } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import type { BuildMessage, Cluster, TestReport, TestResult } from '../../api/types'
import { type Files, isPython, isTest, paths } from '../../shared/packages/files'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { number, t } from '../../text'
import { BuildMessages, type Place } from './BuildMessages'
import { CheckStatus, SchemaHint } from './CheckStatus'
import { type Check, testPackage } from './queries'
import { RunTab } from './RunTab'
import { TrialResult } from './TrialResult'
import type { TypeCheck } from './typecheck/useTypeCheck'
import type { Fix } from './useFix'
import { useRun } from './useRun'

interface Props {
  cluster: Cluster
  name: string
  files: Files
  check: Check
  types: TypeCheck
  messages: BuildMessage[]
  warnings: BuildMessage[]
  fix: Fix
  onGo: (place: Place) => void
}

export function Panel({ cluster, name, files, check, types, messages, warnings, fix, onGo }: Props) {
  const tried = fix.trial.submittedAt
  const [chosen, setChosen] = useState<{ tab: string | null; tried: number }>({ tab: 'problems', tried })
  const tab = tried > chosen.tried ? 'trial' : chosen.tab // each new trial opens its tab
  const run = useMutation({ mutationFn: async (filter?: string) => ({ report: await testPackage(cluster.id, name, files, filter), of: files }) })
  const sample = useRun(cluster, name, files, check)
  const report = run.data?.report
  const hasTests = paths(files).some(isTest)
  return (
    <Tabs value={tab} onChange={(next) => setChosen({ tab: next, tried })} className="panel" data-tab={tab} keepMounted={false}>
      <Tabs.List>
        <Tabs.Tab value="problems">{t('code.problems')}{messages.length > 0 && <span className="tag bad">{messages.length}</span>}{warnings.length > 0 && <span className="tag">{t('check.warnings', { n: warnings.length })}</span>}</Tabs.Tab>
        {fix.cause && <Tabs.Tab value="trial">{t('trial.title')}</Tabs.Tab>}
        <Tabs.Tab value="run">{t('run.title')}</Tabs.Tab>
        <Tabs.Tab value="tests">{t('tests.title')}{report && <span className={report.ok ? 'tag' : 'tag bad'}>{report.passed}/{report.passed + report.failed}</span>}</Tabs.Tab>
        <Tabs.Tab value="services">{t('place.services')}{check.checked && <span className="tag">{check.checked.services.length}</span>}</Tabs.Tab>
      </Tabs.List>
      <Tabs.Panel value="problems" tabIndex={0}>
        <CheckStatus check={check} errors={messages.length} types={types} />
        <BuildMessages list={messages} severity="error" onGo={onGo} />
        <BuildMessages list={warnings} severity="warning" onGo={onGo} />
        <SchemaHint check={check} />
      </Tabs.Panel>
      <Tabs.Panel value="trial" tabIndex={0}><TrialResult name={name} files={files} trial={fix.trial} texts={{ help: t('trial.help'), live: t('trial.live.help'), effects: t('trial.effects') }} onGo={onGo} /></Tabs.Panel>
      <Tabs.Panel value="run"><RunTab name={name} files={files} check={check} run={sample} onGo={onGo} /></Tabs.Panel>
      <Tabs.Panel value="tests" tabIndex={0}>
        <div className="row wrap">
          <Button variant="default" disabled={!hasTests} loading={run.isPending} onClick={() => run.mutate(undefined)}>{t('tests.run')}</Button>
          <CopyCommand words={['test', name]} />
          <span className="quiet small">{hasTests ? t(isPython(files) ? 'tests.helpPython' : 'tests.help') : t('tests.none')}</span>
        </div>
        {run.isError && <Failed error={run.error} />}
        {report && run.data?.of !== files && <p className="quiet small">{t('tests.old')}</p>}
        {report && <Report report={report} onGo={onGo} onRun={(one) => run.mutate(`${one.file}: ${one.name}`)} />}
      </Tabs.Panel>
      <Tabs.Panel value="services" tabIndex={0}>
        <ul className="marks">
          {check.checked?.services.map((one) => (
            <li key={one.name}><button type="button" className="link" onClick={() => onGo(one)}>{one.file}:{one.line}</button> <strong>{one.name}</strong> <span className="quiet">{one.doc}</span></li>
          ))}
        </ul>
      </Tabs.Panel>
    </Tabs>
  )
}

function Report({ report, onGo, onRun }: { report: TestReport; onGo: (place: Place) => void; onRun: (one: TestResult) => void }) {
  return (
    <>
      <p role="status" className="small">
        <StatusBadge tone={report.ok ? 'ok' : 'critical'} label={t('tests.done', { passed: report.passed, failed: report.failed, skipped: report.skipped, ms: number(report.duration_ms) })} wrap />
      </p>
      {report.cut && <p className="warn-text small">{report.cut}</p>}
      <BuildMessages list={report.messages} severity="error" onGo={onGo} />
      <ul className="marks tests">
        {report.tests.map((one) => (
          <li key={`${one.file}: ${one.name}`} data-ok={one.ok}>
            <StatusBadge tone={one.skipped ? 'stopped' : one.ok ? 'ok' : 'critical'} label={t(one.skipped ? 'tests.skipped' : one.ok ? 'tests.passed' : 'tests.failed')} />
            <button type="button" className="link" onClick={() => onGo({ file: one.file, line: one.line ?? 1, column: 1 })}>{one.file}{one.line ? `:${one.line}` : ''}</button>
            <span>{one.name}</span>
            {!one.skipped && <span className="quiet small">{number(one.duration_ms, 1)} ms</span>}
            <button type="button" className="link" aria-label={t('tests.runOne', { name: one.name })} onClick={() => onRun(one)}>{t('tests.again')}</button>
            {one.error && (
              <div className="why">
                {one.error.file && <button type="button" className="link" onClick={() => onGo({ file: one.error?.file ?? '', line: one.error?.line ?? 1, column: one.error?.column ?? 1 })}>{one.error.file}:{one.error.line}</button>} {one.error.message}
              </div>
            )}
            {one.log && one.log.length > 0 && <pre className="why small">{one.log.join('\n')}</pre>}
          </li>
        ))}
      </ul>
    </>
  )
}
