import type { manual as en } from '../en/manual'
import type { Text } from '../text'

export const manual = {
  'manual.contents': 'Inhalt',
  'manual.english': 'Das Handbuch gibt es nur auf Englisch.',
  'manual.missing': 'Das Handbuch hat keine Seite {name}',
  'manual.open': 'Handbuch zu dieser Ansicht öffnen',
  'manual.title': 'Handbuch',
} satisfies Record<keyof typeof en, Text>
