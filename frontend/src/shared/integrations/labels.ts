// Names the builder's controls in the reason of a rejected record.
import { type Key, t } from '../../text'

const controls = new Map<string, Key>([
  ['source.attachments', 'builder.reading.attachments'], ['source.byte_positions', 'builder.reading.bytePositions'], ['source.charset', 'builder.reading.charset'],
  ['source.columns', 'builder.reading.columns'], ['source.delimiter', 'builder.reading.delimiter'], ['source.entries', 'builder.reading.entries'],
  ['source.entry_charset', 'builder.reading.entryCharset'],
  ['source.footer', 'builder.reading.footer'], ['source.min_records', 'builder.reading.minRecords'], ['source.no_header', 'builder.reading.noHeader'], ['source.on_empty', 'builder.reading.empty'],
  ['source.quote', 'builder.reading.quote'], ['source.record_length', 'builder.reading.recordLength'], ['source.records', 'builder.reading.records'],
  ['source.sheet', 'builder.reading.sheet'], ['source.skip', 'builder.reading.skip'], ['source.skip_last', 'builder.reading.skipLast'],
  ['allow_partial', 'builder.reading.partial'], ['if_exists', 'builder.file.exists'], ['max_pages', 'builder.paging.max'],
])

/** Replaces each key of integration.yaml that a reason names outside a quoted value with the label of its control. */
export const withLabels = (reason: string): string =>
  reason.replace(/"(?:\\.|[^"\\])*"|\w+(?:\.\w+)*/g, (word) => {
    const label = controls.get(word) ?? controls.get(word.split('.').at(-1) ?? '')
    return label ? `“${t(label)}”` : word
  })
