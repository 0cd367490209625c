// Whole files in the preview: the lines of a layout with their totals, or the sheets of a workbook.
import type { IntegrationPreviewFile } from '../../../api/types'
import { t } from '../../../text'

export function FilePreview({ files }: { files: readonly IntegrationPreviewFile[] }) {
  return (
    <div className="builder-records builder-files" tabIndex={0} role="group" aria-label={t('builder.results')}>
      {files.map(({ name, text, sheet, columns = [], rows = [] }, i) => (
        <section key={i}>
          {(name ?? sheet) && <h3>{[name, sheet && `${t('builder.reading.sheet')}: ${sheet}`].filter(Boolean).join(' · ')}</h3>}
          {text !== undefined ? <pre>{text}</pre> : (
            <table>
              <thead><tr>{columns.map((column) => <th key={column} scope="col">{column}</th>)}</tr></thead>
              <tbody>{rows.map(({ cells, bold }, n) => <tr key={n} data-bold={bold}>{cells.map((cell, c) => <td key={c}>{cell.slice(0, 2000)}</td>)}</tr>)}</tbody>
            </table>
          )}
        </section>
      ))}
    </div>
  )
}
