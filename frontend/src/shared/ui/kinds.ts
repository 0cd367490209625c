// Translated names of definition kinds. A kind that this release does not know keeps the server's title.
import { optionalText } from '../../text'

type Named = string | { name: string; title: string }

function translate(kind: Named, text: (name: string) => string | undefined): string {
  return typeof kind === 'string' ? text(kind) ?? kind : text(kind.name) ?? kind.title
}

/** The plural, for lists and navigation: "Connections". */
export const kindTitle = (kind: Named): string => translate(kind, (name) => optionalText(`kinds.many.${name}`))

/** The singular: "Connection". */
export const kindName = (kind: Named): string => translate(kind, (name) => optionalText(`kinds.one.${name}`))
