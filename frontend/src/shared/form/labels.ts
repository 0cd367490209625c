// Labels, translations and type-specific help for the fields of definitions. The catalogs are in
// text/forms; node/tests/reference and germanHelp.test.ts check them against every kind. What they
// lack, such as a field of a newer cluster, keeps the server's text. They are large, so only
// lazily loaded modules import this one.
import { getAt, type Path } from '../../api/pointer'
import { currentLanguage } from '../../text'
import german from '../../text/forms/german.json'
import germanHelp from '../../text/forms/germanHelp.json'
import helpCatalog from '../../text/forms/help.json'
import { choices } from './choices'
import { splitHelp } from './helpParts'
import type { Field } from './model'

/** Help by the kind's type. A key lists types with commas, and * stands for the others. */
const typeHelp = new Map<string, Record<string, string>>(Object.entries(helpCatalog))
const translations = new Map<string, string>([...Object.entries(german), ...Object.entries(germanHelp)])

/** The server's texts for which the app has other words. */
const english = new Map([
  ['Security', 'Credentials'],
  ['An encrypted INI file that Zato services read as self.user_config.', 'An encrypted INI file that Zato services read as their user configuration.'],
])

/** The entry for the longest end of a path: "outgoing.tls.mode", "tls.mode" or "mode". */
function lookUp<T>(catalog: ReadonlyMap<string, T>, path: string): T | undefined {
  return path.split('.').map((_, i, parts) => catalog.get(parts.slice(i).join('.'))).find((entry) => entry !== undefined)
}

/** Translates a text of the server. An entry for the field's path takes precedence, for an ambiguous title. */
export const translated = (text: string, path = ''): string => (currentLanguage() === 'de' ? translations.get(path) ?? translations.get(text) ?? text : english.get(text) ?? text)

function labelsOf(path: string, values: readonly string[]): Map<string, string> {
  const entry = lookUp(choices, path)
  const label = (value: string) => (typeof entry === 'string' ? undefined : entry?.[value]?.[currentLanguage()])
  return new Map(values.map((value) => [value, label(value) ?? value]))
}

/** A field's help and its variants by type, in the current language if the catalog has them. */
function translatedHelp(field: Field, path: string, type: Field | undefined): Partial<Field> {
  const help = field.help && translated(field.help)
  const byType = lookUp(typeHelp, path)
  const variants = byType && Object.fromEntries(Object.entries(byType).map(([types, text]) => [types, translated(text)]))
  return {
    ...(help !== undefined && { help }),
    ...(variants && { typeHelp: { field: type?.name ?? '', default: type?.default, variants } }),
    ...((variants !== undefined || help !== field.help) && { helpLanguage: currentLanguage() }),
  }
}

/** The fields of a kind in the current language. If the first field is a choice, it is the kind's type. */
export function withLabels(fields: readonly Field[], parent: string, type = fields[0]): Field[] {
  const typed = ({ refTypes }: Field) => refTypes && type && { typeField: { name: type.name, default: type.default } }
  return fields.map((field) => {
    const path = `${parent}.${field.name}`
    const { oneOf, options, item, fields: inner } = field
    return {
      ...field,
      ...typed(field),
      title: translated(field.title, path),
      ...(oneOf !== undefined && { oneOf: translated(oneOf) }),
      ...(options && { labels: labelsOf(path, options) }),
      ...translatedHelp(field, path, type),
      ...(inner && { fields: withLabels(inner, path, type) }),
      ...(item && { item: { ...item, ...typed(item), ...(item.options && { labels: labelsOf(path, item.options) }), ...(item.fields && { fields: withLabels(item.fields, path, type) }) } }),
    }
  })
}

export const labelOf = (field: Field, value: string): string => field.labels?.get(value) ?? value

/** A field's help for the type that the spec has. */
export function helpOf({ help = '', typeHelp: byType }: Field, spec: unknown): string {
  if (!byType) return help
  const type = String(getAt(spec, [byType.field]) ?? byType.default)
  return Object.entries(byType.variants).find(([types]) => types.split(',').includes(type))?.[1] ?? byType.variants['*'] ?? help
}

/** The types that a reference is offered; undefined if all suit it. */
export function suitableTypes({ refTypes, typeField }: Field, spec: unknown): string[] | undefined {
  return refTypes?.[String(typeField && (getAt(spec, [typeField.name]) ?? typeField.default))] ?? refTypes?.['*']
}

/** Help without the explanations of values that are not selected: the field's own, or those of `chooser`, on which it depends. */
export function selectedHelp(field: Field, spec: unknown, at: Path, chooser?: Field): string {
  const choice = field.options ? field : chooser
  const help = helpOf(field, spec)
  if (!choice?.options) return help
  const value = String(getAt(spec, [...at.slice(0, -1), choice.name]) ?? choice.default)
  const { before, values, after } = splitHelp(help, choice.options)
  const own = values.get(value)
  const label = labelOf(choice, value)
  const repeatsLabel = label.toLowerCase().includes(`(${own?.toLowerCase() ?? ''})`)
  return [before, own && !repeatsLabel && `${label}: ${own}.`, after].filter(Boolean).join(' ')
}
