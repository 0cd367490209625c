// Translated names of definition kinds. A kind that this release does not know keeps the server's title.
import { currentLanguage, optionalText, t } from '../../text'

type Named = string | { name: string; title: string }

function translate(kind: Named, text: (name: string) => string | undefined): string {
  return typeof kind === 'string' ? text(kind) ?? kind : text(kind.name) ?? kind.title
}

/** The plural, for lists and navigation: "Connections". */
export const kindTitle = (kind: Named): string => translate(kind, (name) => optionalText(`kinds.many.${name}`))

/** The singular: "Connection". */
export const kindName = (kind: Named): string => translate(kind, (name) => optionalText(`kinds.one.${name}`))

/** Kinds whose title starts with a product name. */
const productNames = new Set(['redis', 'userconfig'])

/** English lowercases a noun inside a sentence. Product names and the server's titles stay as they are. */
function inSentence(kind: Named, title: string): string {
  const name = typeof kind === 'string' ? kind : kind.name
  return currentLanguage() === 'en' && !productNames.has(name) && optionalText(`kinds.one.${name}`) ? title.toLowerCase() : title
}

/** "New connection" */
export const newKindText = (kind: Named): string => t('definition.new', { kind: inSentence(kind, kindName(kind)) })

/** The plural inside a sentence: "No connections yet". */
export const kindPlural = (kind: Named): string => inSentence(kind, kindTitle(kind))

/** Names a definition for users: "Connection erp". */
export const definitionLabel = ({ kind, name }: { kind: string; name: string }): string => `${kindName(kind)} ${name}`

/** Like definitionLabel, for an ID of the form kind/name. Other text is returned unchanged. */
export function labelOfID(id: string): string {
  const [kind = '', ...name] = id.split('/')
  return name.length > 0 && optionalText(`kinds.one.${kind}`) ? definitionLabel({ kind, name: name.join('/') }) : id
}
