import { SegmentedControl } from '@mantine/core'
import { useState } from 'react'
import { shown, writeJSON } from '../../../api/json'
import { getAt } from '../../../api/pointer'
import { CodeEditor } from '../../../shared/code/CodeEditor'
import { type Files, textOf } from '../../../shared/packages/files'
import { Panel } from '../../../shared/ui/Panel'
import { Failed, Loading } from '../../../shared/ui/states'
import { t } from '../../../text'
import { isBatched, isMapped, type Mapping } from './model'
import type { Preview, Reject } from './queries'
import { columnName, parametersOf } from './sql'
import { isCSVTarget } from './targets'
import type { MapperForm } from './useMapper'

export function PreviewSection({ mapper: { preview, isPending, mapping } }: { mapper: MapperForm }) {
  return (
    <Panel title={t('mapper.preview')} className="guide-section mapper-preview">
      <div className="guide-section" aria-busy={isPending}>{preview ? <Outcome preview={preview} mapping={mapping} /> : <p className="quiet">{t('mapper.preview.empty')}</p>}</div>
    </Panel>
  )
}

function Outcome({ preview: { query }, mapping }: { preview: Preview; mapping: Mapping }) {
  if (query.isError) return <Failed error={query.error} retry={() => void query.refetch()} />
  if (!query.data) return <Loading />
  const { error, results, rows, invalid, rejected, more } = query.data
  if (error !== undefined) return <div className="box bad" role="alert">{error}</div>
  const consequence = !isBatched(mapping) ? 'message' : mapping.report ? 'report' : 'fail'
  return (
    <>
      <p role="status">
        <strong>{t('mapper.preview.results', { n: results })}, {t('mapper.preview.invalid', { n: invalid })}.</strong>{' '}
        <span className="quiet">{more && t('mapper.preview.more')} {t('mapper.preview.help')}</span>
      </p>
      {invalid > 0 && <><div className="box warn">{t(`mapper.consequence.${consequence}`)}</div><Rejected rejected={rejected} /></>}
      {rows.length > 0 && <Results mapping={query.data.mapping ?? mapping} rows={rows} />}
    </>
  )
}

function Rejected({ rejected }: { rejected: readonly Reject[] }) {
  return (
    <div className="mapper-scroll" tabIndex={0} role="region" aria-label={t('mapper.rejected')}>
      <table className="plain mapper-rejected">
        <thead><tr><th>{t('mapper.line')}</th><th>{t('messages.error')}</th><th>{t('mapper.record')}</th></tr></thead>
        <tbody>
          {rejected.map(({ line, field, error, record }, i) => <tr key={i}><td>{line}</td><td>{field ? `${field}: ${error}` : error}</td><td><code>{record?.slice(0, 300)}</code></td></tr>)}
        </tbody>
      </table>
    </div>
  )
}

function Results({ mapping: { target, fields }, rows }: { mapping: Mapping; rows: readonly unknown[] }) {
  if (target.kind !== 'sql' && !isCSVTarget(target)) {
    const isOnlyBody = target.kind === 'http' && fields.filter(isMapped).every((field) => field.target[0] === 'json')
    return <CodeEditor label={t('mapper.results')} value={rows.slice(0, 10).map((row) => writeJSON(isOnlyBody ? getAt(row, ['json']) : row, 2)).join('\n')} language="json" minHeight="4em" maxHeight="320px" />
  }
  const columns = target.kind === 'sql' ? [...parametersOf(fields)] : fields.filter(isMapped).map((field) => [columnName(field), columnName(field)] as const)
  const cell = (value: unknown) => (value === null ? <span className="quiet">{target.kind === 'sql' && 'NULL'}</span> : shown(value).slice(0, 200))
  return (
    <div className="mapper-scroll" tabIndex={0} role="region" aria-label={t('mapper.results')}>
      <table className="plain mapper-results">
        <thead><tr>{columns.map(([name]) => <th key={name}>{name}</th>)}</tr></thead>
        <tbody>{rows.map((row, i) => <tr key={i}>{columns.map(([name, key]) => <td key={name}>{cell(getAt(row, [key]))}</td>)}</tr>)}</tbody>
      </table>
    </div>
  )
}

export function CodeSection({ files }: { files: Files }) {
  const [path, setPath] = useState('src/mapping.ts')
  const names = ['mapping.ts', 'main.ts', 'main.test.ts', 'convert.ts'].map((label) => ({ label, value: `src/${label}` }))
  return (
    <Panel title={t('guide.code')} actions={<SegmentedControl size="xs" aria-label={t('guide.code')} data={names} value={path} onChange={setPath} />}>
      <CodeEditor key={path} label={t('guide.code')} value={textOf(files[path])} language="typescript" minHeight="6em" maxHeight="320px" />
    </Panel>
  )
}
