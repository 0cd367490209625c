import type { manual as en } from '../en/manual'
import type { Text } from '../text'

export const manual = {
  'manual.contents': 'Inhalt',
  'manual.english': 'Das Handbuch gibt es nur auf Englisch.',
  'manual.missing': 'Das Handbuch hat keine Seite {name}',
  'manual.open': 'Handbuch zu dieser Ansicht öffnen',
  'manual.search': 'Handbuch durchsuchen',
  'manual.search.count': { one: '{n} Treffer', other: '{n} Treffer' },
  'manual.search.failed': 'Die Suche konnte das Handbuch nicht laden',
  'manual.search.failed.help': 'Prüfen Sie Ihre Verbindung und laden Sie die Seite neu.',
  'manual.search.none': 'Keine Treffer für „{question}“',
  'manual.search.none.help': 'Suchen Sie mit englischen Begriffen, etwa „restore a backup“.',
  'manual.title': 'Handbuch',
} satisfies Record<keyof typeof en, Text>
