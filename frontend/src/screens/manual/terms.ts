// Reduces English text to the terms by which the search compares a question with the manual.

const stopWords = new Set(`a about am an and any are as at be been but by can could did do does for from get had has have how i if in into is it its
  me my need of on or our should so that the their them then there this to want was we were what when where which who why will with would you your`.split(/\s+/))

/** Verbs of two words, which also occur as one. */
const phrasalVerbs = /\b(back|roll|set|look)(?:s|ed|ing|ting)? (up|back)\b|\b(?:sign|log)(?:s|ed|ing|ged|ging)?[ -]?in\b/g

/** Removes the common endings, so that "restores", "restoring" and "restore" are equal. */
function stem(word: string): string {
  return word
    .replace(/(?<=..)ie[sd]$/, 'y')
    .replace(/(?<=..[^su])s$/, '')
    .replace(/(?<=...)(ing|ed|ion|ment|ure|e)$/, '')
    .replace(/(?<=...)(?<!form)at$/, '')
    .replace(/(?<=..)([a-z])\1$/, '$1')
}

/** Words that administrators use for the same thing. */
const synonyms = new Map([
  'mail email', 'delete remove', 'tls ssl', 'certificate cert', 'database db', 'postgresql postgres', 'folder directory',
  'configuration config', 'administrator admin', 'user account', 'host machine', 'lost forgot forgotten', 'retain keep kept retention', 'send sent', 'use used using',
].flatMap((line) => {
  const stems = line.split(' ').map(stem)
  return stems.map((one) => [one, stems[0] ?? one] as const)
}))

/** Abbreviations that the manual spells out. */
const abbreviations: Record<string, string> = { '2fa': 'second factor', mfa: 'second factor', sso: 'single sign on', 'two-factor': 'second factor', 'e-mail': 'mail' }
const abbreviation = new RegExp(`\\b(${Object.keys(abbreviations).join('|')})\\b`, 'g')

const known = new Map<string, string>()

function termOf(word: string): string {
  let term = known.get(word)
  if (term === undefined) {
    term = stem(word)
    term = synonyms.get(term) ?? term
    known.set(word, term)
  }
  return term
}

/** The terms of a text, in order. A name such as `max_wait` is one term, and so is each of its parts. */
export function termsOf(text: string): string[] {
  const words = text.toLowerCase()
    .replace(abbreviation, (short) => abbreviations[short] ?? short)
    .replace(phrasalVerbs, (_, verb?: string, particle?: string) => (verb ? `${verb}${particle}` : 'login'))
    .replace(/['’](s|t|ve|re|m|ll)\b/g, '')
    .match(/[\p{L}\p{N}]+(_[\p{L}\p{N}]+)*/gu) ?? []
  return words.flatMap((word) => (word.includes('_') ? [word, ...word.split('_')] : word)).filter((word) => !stopWords.has(word)).map(termOf)
}
