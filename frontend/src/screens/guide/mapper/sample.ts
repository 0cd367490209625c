// Finds the fields of a sample that a node has parsed, and proposes formats and matches.
import { shown } from '../../../api/json'
import { isObject } from '../../../api/pointer'
import { type Column, emptyRule, type Field, type Format, isNumber, keyOf, listsOf, namesOf, type Path, type Reading, startsWith, type ValueType } from './model'
import { maxColumns } from './targets'

export interface SourceField {
  path: Path
  /** The values that are not empty. Numbers and booleans of JSON retain their types. */
  values: (string | number | boolean)[]
}

export interface Structure {
  fields: SourceField[]
  /** The sample has more fields than are listed. */
  truncated: boolean
}

const maxFields = 1000

/** An XML element is a list if it repeats anywhere in the sample, and one with attributes can also have text. */
export function structureOf(document: unknown, format: Format): Structure {
  const fields: SourceField[] = []
  const visit = (occurrences: unknown[], path: Path) => {
    if (fields.length > maxFields) return
    if (occurrences.some(Array.isArray)) { visit(occurrences.flat(), [...path, 0]); return }
    const children = new Map<string, unknown[]>()
    const values = occurrences.filter((one) => !isObject(one))
    for (const [name, value] of occurrences.filter(isObject).flatMap((one) => Object.entries(one))) {
      if (format === 'xml' && name === '#text') values.push(value)
      else if (children.has(name)) children.get(name)?.push(value)
      else children.set(name, [value])
    }
    const filled = values.map((one) => (typeof one === 'string' ? shown(one).trim() : one)).filter((one) => one !== '' && one !== null) as SourceField['values']
    if (filled.length > 0 || (children.size === 0 && values.length > 0)) fields.push({ path, values: filled })
    for (const [name, inner] of children) visit(inner, [...path, name])
  }
  visit([document], [])
  return { fields: fields.slice(0, maxFields), truncated: fields.length > maxFields }
}

/** The lists of a sample, outermost first. */
export const listsIn = (fields: readonly SourceField[]): Path[] => [...new Map(fields.flatMap((field) => listsOf(field.path)).map((list) => [keyOf(list), list])).values()]

export function formatOf(name: string, bytes: Uint8Array): Format {
  const extension = /\.(\w+)$/.exec(name)?.[1]?.toLowerCase() ?? ''
  if (['xlsx', 'xlsm', 'xls'].includes(extension)) return 'xlsx'
  if (['csv', 'tsv', 'zip'].includes(extension)) return 'csv'
  const start = new TextDecoder().decode(bytes.subarray(0, 1000)).replaceAll('\0', '').replace(/^[\s\uFFFD]+/, '')
  return start.startsWith('PK\x03\x04') ? 'xlsx' : start.startsWith('<') ? 'xml' : /^[[{]/.test(start) ? 'json' : 'csv'
}

/** Proposes windows-1252 for text that is neither UTF-8 nor marked as UTF-16. */
export function charsetOf(bytes: Uint8Array): string {
  const isMarkedOrCompressed = [0xfffe, 0xfeff, 0x504b, 0x1f8b].includes((bytes[0] ?? 0) * 256 + (bytes[1] ?? 0))
  try {
    if (!isMarkedOrCompressed) new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true })
    return ''
  } catch {
    return 'windows-1252'
  }
}

const texts = (values: SourceField['values']) => values.filter((value) => typeof value === 'string')

/** Its only mark can be a decimal mark or a thousands separator. */
const isAmbiguous = (value: unknown) => typeof value === 'string' && /^[-+]?[1-9]\d{0,2}[.,]\d{3}$/.test(value)

const numberPatterns = { comma: /^[-+]?(\d+|\d{1,3}([.\s]\d{3})+),\d+-?$/, point: /^[-+]?(\d+|\d{1,3}([,'\s]\d{3})+)\.\d+-?$/ }

/** The decimal mark that most values prove; empty if none does. */
function decimalOf(values: readonly string[]): string {
  const [comma = 0, point = 0] = Object.values(numberPatterns).map((pattern) => values.filter((value) => pattern.test(value) && !isAmbiguous(value)).length)
  return comma > point ? 'comma' : point > comma ? 'point' : ''
}

const datePattern = /^(\d{1,2})([./-])(\d{1,2})\2(\d{4}|\d{2})(?:,? (\d{1,2}:\d\d(?::\d\d)?))?$/

/** The date format that the values prove. Dates with dots start with the day; other dates need a day above 12. */
function dateFormatOf(values: readonly string[]): string {
  const dates = values.map((value) => datePattern.exec(value)).filter((found) => found !== null)
  const [, , separator = '', , year = ''] = dates[0] ?? []
  const [dayFirst = 0, monthFirst = 0] = [1, 3].map((part) => dates.filter((found) => Number(found[part]) > 12).length)
  if (dates.length === 0 || (dayFirst === monthFirst && separator !== '.')) return ''
  return [...(dayFirst >= monthFirst ? ['dd', 'MM'] : ['MM', 'dd']), 'y'.repeat(year.length)].join(separator)
}

export function notationOf(fields: readonly SourceField[]): Pick<Reading, 'decimal' | 'dateFormat'> {
  const values = fields.flatMap((field) => texts(field.values))
  return { decimal: decimalOf(values), dateFormat: dateFormatOf(values) }
}

function typeOfValue(value: SourceField['values'][number]): ValueType {
  if (typeof value !== 'string') return typeof value === 'boolean' ? 'boolean' : Number.isInteger(value) ? 'integer' : 'decimal'
  if (/^-?(0|[1-9]\d{0,17})$/.test(value)) return 'integer'
  if (Object.values(numberPatterns).some((pattern) => pattern.test(value))) return 'decimal'
  if (/^\d{4}-\d\d-\d\d$/.test(value)) return 'date'
  if (/^\d{4}-\d\d-\d\d[T ]\d\d:\d\d/.test(value)) return 'dateTime'
  const found = datePattern.exec(value)
  return found ? (found[5] ? 'dateTime' : 'date') : 'text'
}

/** The type that more than half of the values have. */
function typeOf({ values }: SourceField): ValueType {
  if (values.some((value) => typeof value === 'string' && /^0\d+$/.test(value))) return 'text' // a leading zero marks an identifier
  const types = values.map(typeOfValue)
  const fitting = (type: ValueType) => types.filter((one) => one === type || (type === 'decimal' && isNumber(one)) || (type === 'dateTime' && one === 'date')).length
  return (['dateTime', 'date', 'decimal', 'integer', 'boolean'] as const).find((type) => types.includes(type) && fitting(type) > types.length / 2) ?? 'text'
}

const isAvailable = (field: SourceField, each: Path) => listsOf(field.path).every((list) => startsWith(each, list))

/** The columns of a new table for a sample, each with its source. */
export function tableFor(sources: readonly SourceField[], each: Path): (Column & { from: Path[] })[] {
  const used = new Set<string>()
  return sources.filter((field) => isAvailable(field, each)).slice(0, maxColumns).map((field) => {
    const names = namesOf(field.path).map((name) => name.replace(/^@(?=.)/, ''))
    let name = names.at(-1) || 'value'
    if (used.has(name.toLowerCase())) name = names.slice(-2).join('_')
    while (used.has(name.toLowerCase())) name += '_'
    used.add(name.toLowerCase())
    return { target: [name], type: typeOf(field), quoted: false, required: false, from: [field.path] }
  })
}

const normalized = (names: readonly string[]) => names.join('').normalize('NFKD').toLowerCase().replace(/[^\p{L}\p{N}]/gu, '')

/** The joined names of each end of a path, longest first: buyer.name matches buyer_name, and then name. */
const endings = (path: Path) => namesOf(path).filter((name) => name !== '#text').map((_, i, names) => normalized(names.slice(i)))

/** The source whose name matches best, ignoring case, accents and punctuation. The least nested one wins; a tie proposes none. */
function matchOf(column: Column, sources: readonly SourceField[], each: Path): Path | undefined {
  const inList = column.target.includes(0)
  const candidates = sources.filter((field) => inList || isAvailable(field, each))
  // A list of the target prefers a repeated source.
  const isRepeated = (field: SourceField) => inList && !isAvailable(field, each)
  const rank = (field: SourceField) => field.path.length - (isRepeated(field) ? 100 : 0)
  // An API document has many optional objects, whose id or name is not the record's own.
  const isIncidental = column.incidental ?? (column.needed === false && namesOf(column.target).length > 2)
  const all = endings(column.target).filter(Boolean)
  for (const ending of all) {
    const fitting = isIncidental && ending === all.at(-1) ? candidates.filter(isRepeated) : candidates
    const [best, next] = fitting.filter((field) => endings(field.path).includes(ending)).sort((a, b) => rank(a) - rank(b))
    if (best) return next && rank(next) === rank(best) ? undefined : best.path
  }
  return undefined
}

export function propose(column: Column, sources: readonly SourceField[], each: Path): Field {
  const match = matchOf(column, sources, each)
  return { ...emptyRule, from: match ? [match] : [], ...column }
}
