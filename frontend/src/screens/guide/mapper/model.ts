// The description from which the mapper generates a package. No node interprets it.

/** A location in a document. 0 stands for every element of a list. */
export type Path = readonly (string | 0)[]

export const valueTypes = ['text', 'integer', 'decimal', 'date', 'dateTime', 'boolean'] as const
export type ValueType = (typeof valueTypes)[number]

export const formats = ['csv', 'xlsx', 'json', 'xml'] as const
export type Format = (typeof formats)[number]

/** How the input is read. An empty string selects the channel's default. */
export interface Reading {
  format: Format
  delimiter: string
  charset: string
  /** Lines above the header. */
  skip: number
  sheet: string
  decimal: string
  dateFormat: string
  zone: string
}

/** A value that a target accepts. A table's catalog, an example body or an API description can supply these. */
export interface Column {
  target: Path
  type: ValueType
  /** The target stores text, so a number or date can be written in any format. */
  quoted: boolean
  /** An empty value is rejected. */
  required: boolean
  /** The target has no default, so the column must be mapped. */
  needed?: boolean
  /** The optional elements around a SOAP column, outermost first, each as the length of its path. One without values is omitted. */
  groups?: readonly number[]
  /** The innermost of them is incomplete without this value. */
  requiredInGroup?: boolean
  /** Other columns end in the same name, so a source with only that name is not proposed. */
  incidental?: boolean
  maxLength?: number
  scale?: number
  /** The target's own name for the type. */
  declared?: string
}

export interface Lookup {
  dictionary: string
  from: string
  to: string
}

/** How a column gets its value. Empty strings mean that a step is skipped. */
export interface Rule {
  /** Several sources are concatenated. */
  from: Path[]
  separator: string
  prefix: string
  lookup?: Lookup | undefined
  /** The constant if there is no source, and otherwise the default. Numbers and dates are in plain notation. */
  value: string
  /** Decimal mark or date pattern of the source, instead of the one in Reading. */
  read: string
  /** Decimal mark or date pattern for a quoted column. */
  write: string
  /** Decimal places to round to. */
  places?: number | undefined
}

export type Field = Column & Rule

/** What an OpenAPI document says about a request. */
export interface Operation {
  id: string
  /** Empty if the request has no body. */
  mediaType: string
  columns: Column[]
}

export type Target =
  /** An empty key inserts; otherwise rows are upserted by these columns. */
  | { kind: 'sql'; driver: string; schema: string; table: string; key: string[] }
  /** Its columns are below `params`, for the {names} in the path, and below `query`, `headers` and `json`. An operation replaces the example. */
  | { kind: 'http'; method: string; path: string; example: string; operation?: Operation }
  | { kind: 'soap'; operation: string; example: string }
  /** The example is a JSON object or the header line of a CSV file. */
  | { kind: 'file'; example: string }

export interface Mapping {
  name: string
  service: string
  /** The connection of a file channel; empty for other channels. */
  inbox: string
  reading: Reading
  /** The list whose elements each produce one result; empty for one result per message. */
  each: Path
  /** Whether invalid records of a batch are written to a report, instead of failing the file. */
  report: boolean
  connection: string
  target: Target
  fields: Field[]
  /** The sources that the channel stores as business keys. */
  track?: Path[]
}

export const emptyRule: Rule = { from: [], separator: ' ', prefix: '', value: '', read: '', write: '' }

export const isTable = (format: Format) => format === 'csv' || format === 'xlsx'
export const isNumber = (type: ValueType) => type === 'integer' || type === 'decimal'
export const isDate = (type: ValueType) => type === 'date' || type === 'dateTime'
export const isMapped = (field: Rule) => field.from.length > 0 || field.value !== ''

export const keyOf = (path: Path) => JSON.stringify(path)
export const startsWith = (path: Path, prefix: Path) => prefix.every((step, i) => path[i] === step)
export const namesOf = (path: Path) => path.filter((step) => step !== 0)

/** The path of the innermost optional element around a column. */
export const groupOf = ({ target, groups }: Column): Path => target.slice(0, groups?.at(-1) ?? 0)

/** A path for people, such as lines[].sku. */
export const labelOf = (path: Path) => path.slice(path[0] === 0 && path.length > 1 ? 1 : 0).map((step, i) => (step === 0 ? '[]' : i > 0 ? `.${step}` : step)).join('')

export function targetLabel({ kind }: Target, path: Path): string {
  if (kind !== 'http') return labelOf(path)
  if (path[0] === 'params') return `{${path[1]}}`
  return labelOf(path[0] === 'json' && path.length > 1 ? path.slice(1) : path)
}

/** The lists that a path passes through, outermost first. */
export const listsOf = (path: Path): Path[] => path.flatMap((step, i) => (step === 0 ? [path.slice(0, i + 1)] : []))

/** The source list that fills a list of the target: the deepest one that its own fields use. */
export function sourceOfList(fields: readonly Field[], list: Path): Path {
  const own = fields.filter((field) => keyOf(listsOf(field.target).at(-1) ?? []) === keyOf(list))
  return own.flatMap((field) => field.from.flatMap(listsOf)).reduce((deepest, one) => (listsOf(one).length > listsOf(deepest).length ? one : deepest), [])
}

/** A source of the field that has several values where the field needs one. */
export function repeatedSource({ each, fields }: Pick<Mapping, 'each' | 'fields'>, field: Field): Path | undefined {
  const iterated = [each, ...listsOf(field.target).map((list) => sourceOfList(fields, list))]
  return field.from.find((path) => listsOf(path).some((list) => !iterated.some((one) => startsWith(one, list))))
}

/**
 * The list whose elements the service receives as its records; empty if it receives the whole
 * message. A file is read in batches unless the mapping uses a value from outside that list.
 */
export function recordsOf({ inbox, each, fields, track = [] }: Mapping): Path {
  const list = listsOf(each)[0] ?? []
  if (list.length === 1) return list
  const addressable = namesOf(list).every((name) => /^[^\s/:]+$/.test(name))
  return inbox !== '' && addressable && [...fields.flatMap((field) => field.from), ...track].every((path) => startsWith(path, list)) ? list : []
}

export const isBatched = (mapping: Mapping) => mapping.inbox !== '' && recordsOf(mapping).length > 0
