// Packages that cover the templates of "signalbox new", the guide and the mapper.
import { emptyTargets } from '../src/screens/guide/mapper/draft'
import { packageFiles, previewFiles } from '../src/screens/guide/mapper/generate'
import { emptyRule, type Field, isTable, type Mapping, type Path, type Target, valueTypes } from '../src/screens/guide/mapper/model'
import { template } from '../src/screens/packages/template'
import type { Files } from '../src/shared/packages/files'
import { targets, templateFiles } from '../src/shared/packages/templates'

const values = { text: 'a', integer: '1', decimal: '1.5', date: '2027-03-01', dateTime: '2027-03-01T10:00:00Z', boolean: true }

/** Each type with each kind of rule. A source is named TYPE_NUMBER. */
function fieldsOf(each: Path, parent: Path): Field[] {
  return valueTypes.flatMap((type) => {
    const value = String(values[type])
    const rules: Partial<Field>[] = [
      {}, { required: true }, { value }, { from: [], value }, { prefix: 'a' }, { lookup: { dictionary: 'codes', from: 'erp', to: 'iso' } },
      { quoted: true, write: type === 'decimal' ? 'comma' : 'dd.MM.yyyy', places: 2, scale: 2, maxLength: 20 },
    ]
    return rules.map((rule, i) => ({ ...emptyRule, type, quoted: false, required: false, target: [...parent, `${type}_${i}`], from: [[...each, `${type}_${i}`]], ...rule }))
  })
}

/** The fields that only some targets have: parameters, lists and optional elements. */
function nestedFields({ kind }: Target, each: Path): Field[] {
  const field = (target: Path, rule?: Partial<Field>): Field => ({ ...emptyRule, type: 'text', quoted: true, required: true, target, from: [[...each, 'text_1']], ...rule })
  if (kind === 'http') return [field(['params', 'id']), field(['query', 'site']), field(['headers', 'X-Site']), field(['json', 'lines', 0, 'sku'])]
  return kind === 'soap' ? [field(['line', 0, 'sku'], { required: false, groups: [2], requiredInGroup: true })] : []
}

function mapped(target: Target, format: 'csv' | 'xml'): Files {
  const each: Path = isTable(format) ? [0] : ['order', 'line', 0]
  const fields = [...fieldsOf(each, target.kind === 'http' ? ['json'] : []), ...nestedFields(target, each)]
  const mapping: Mapping = {
    name: 'orders', service: 'orders.map', inbox: isTable(format) ? 'inbox' : '', each, report: true, connection: 'erp', target, fields,
    reading: { format, delimiter: '', charset: '', skip: 0, sheet: '', decimal: 'comma', dateFormat: 'dd.MM.yyyy', zone: 'UTC' },
  }
  const record = Object.fromEntries(fields.flatMap(({ from, type, prefix, lookup }) => from.map((path) => [String(path.at(-1)), prefix || lookup ? 'a' : values[type]])))
  const example = { record: JSON.stringify(record), rows: '[{}]', codes: [{ dictionary: 'codes', from: 'erp', to: 'iso', code: 'a', result: 'b' }] }
  return { ...previewFiles(mapping), ...packageFiles(mapping, example) }
}

/** Yields each package with the name of its folder. */
export function* packages(): Generator<[string, Files]> {
  for (const language of ['typescript', 'python'] as const) {
    yield [`${language}/new`, template('orders', language)]
    for (const target of targets) yield [`${language}/guide_${target}`, templateFiles({ name: 'orders', language, target, connection: 'erp' })]
  }
  yield ['typescript/readings', templateFiles({ name: 'readings', language: 'typescript', target: 'http', connection: 'erp', withChannel: true })]
  for (const [name, target] of Object.entries<Target>({ ...emptyTargets, json: { kind: 'file', example: '{}' } })) {
    for (const format of ['csv', 'xml'] as const) yield [`typescript/mapper_${format}_${name}`, mapped(target, format)]
  }
}
