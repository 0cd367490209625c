import type { guide as en } from '../en/guide'
import type { Text } from '../text'

export const guide = {
  'demo.help': 'Sendet {minutes} Minuten lang Anfragen an die Demo, mit einem Fehler zum Beheben und einem kurzen Partnerausfall.',
  'demo.running': 'Läuft. Endet automatisch in {time}.',
  'demo.start': 'Traffic starten',
  'demo.stop': 'Traffic stoppen',
  'demo.traffic': 'Demo-Traffic',
  'first.help': 'Wählen Sie Quelle, Sprache und Ziel. Sie erhalten einen lauffähigen Dienst, den Sie bearbeiten können.',
  'first.role': 'Dieser Cluster hat noch keine Dienste. Zum Anlegen sind die Rolle developer und Schreibzugriff nötig.',
  'first.start': 'Neue Integration',
  'first.title': 'Erstellen Sie Ihre erste Integration',
  'place.guide': 'Neue Integration',
} satisfies Record<keyof typeof en, Text>
