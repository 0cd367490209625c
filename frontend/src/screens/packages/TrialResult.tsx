// The result of running the edited code with a failed input or with sample input.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Trial } from '../../api/types'
import { lineOf } from '../../shared/messages/fix'
import { errorText } from '../../shared/messages/words'
import type { Files } from '../../shared/packages/files'
import { WarningsOf } from '../../shared/ui/Cause'
import { Failed } from '../../shared/ui/states'
import { StatusBadge, type Tone } from '../../shared/ui/Status'
import { t, took } from '../../text'
import { BuildMessages, type Place } from './BuildMessages'
import type { Fix } from './useFix'

interface Props {
  name: string
  files: Files
  trial: Fix['trial']
  /** Shown before the first trial, beside the live button, and after a live trial. */
  texts: { help: string; live: string; effects: string }
  onGo: (place: Place) => void
}

export function TrialResult({ name, files, trial, texts, onGo }: Props) {
  if (trial.isPending) return <p className="quiet small" role="status">{t('trial.running')}</p>
  if (trial.isError) return <Failed error={trial.error} />
  if (!trial.data) return <p className="quiet small">{texts.help}</p>
  const { result, live } = trial.data
  return (
    <div className="trial" data-outcome={result.outcome}>
      <div role="status"><Verdict result={result} /> {trial.data.files !== files && <span className="quiet">{t('trial.old')}</span>}</div>
      {result.outcome === 'blocked'
        ? <div className="trial-live"><span>{texts.live}</span><Button variant="default" onClick={() => trial.mutate(true)}>{t('trial.live')}</Button></div>
        : result.error && <div className="trial-error"><ErrorLine name={name} result={result} onGo={onGo} /> {errorText(result.error)}</div>}
      <BuildMessages list={result.messages} severity="error" onGo={onGo} />
      {live && result.operations.length > 0 && <div className="warn-text">{texts.effects}</div>}
      <WarningsOf of={result} className="warn-text" />
      <Details result={result} />
    </div>
  )
}

function Verdict({ result: { outcome, status = 0, took_ms: ms, operations } }: { result: Trial }) {
  const mark = (tone: Tone, text: string) => <StatusBadge wrap tone={tone} label={text} />
  const first = operations[0]
  if (outcome === 'invalid') return mark('critical', t('trial.invalid'))
  if (outcome === 'blocked') return mark('warning', t('trial.blocked', { operation: [first?.operation, first?.target].filter(Boolean).join(' ') }))
  return mark(outcome === 'done' ? 'ok' : 'critical', t(outcome === 'done' ? 'trial.done' : 'trial.failed', { status: String(status), took: took(ms) }))
}

function ErrorLine({ name, result, onGo }: { name: string; result: Trial; onGo: (place: Place) => void }) {
  const { file, line } = lineOf(result.place)
  if (!file) return null
  if (result.package !== name) return <code>{result.package} {result.place}</code>
  return <button type="button" className="link mono" onClick={() => onGo({ file, line: Number(line), column: 1 })}>{result.place}</button>
}

function Details({ result: { outcome, output, operations, log } }: { result: Trial }) {
  const row = (title: string, content: ReactNode) => <><dt>{title}</dt><dd><pre>{content}</pre></dd></>
  if (outcome === 'invalid') return null
  const ran = outcome === 'blocked' ? [] : operations
  return (
    <dl className="trial-details">
      {output && outcome !== 'blocked' && row(t('trace.output'), output.text ?? `${output.type}, ${t('trace.bytes', { n: output.size })}`)}
      {ran.length > 0 && row(t('trial.operations'), ran.map((one) => [one.operation, one.target, one.outcome === 'failed' && `(${t('messages.failed')})`].filter(Boolean).join(' ')).join('\n'))}
      {log.length > 0 && row(t('trial.log'), log.join('\n'))}
    </dl>
  )
}
