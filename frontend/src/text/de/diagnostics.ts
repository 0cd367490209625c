import type { diagnostics as en } from '../en/diagnostics'
import type { Text } from '../text'

export const diagnostics = {
  'diagnostics.allDefaults': 'Alle Einstellungen haben ihren Standardwert.',
  'diagnostics.bundle': 'Support-Paket',
  'diagnostics.bundle.collecting': 'Diagnosedaten werden gesammelt…',
  'diagnostics.bundle.download': 'Herunterladen',
  'diagnostics.bundle.help': 'Eine ZIP-Datei mit Diagnosedaten aller erreichbaren Knoten. Sie enthält keine Passwörter, Token, Schlüssel oder Nachrichteninhalte, aber Namen von Konten, Hosts und Definitionen. Bitte vor der Weitergabe prüfen.',
  'diagnostics.settings': 'Einstellungen des Knotens',
  'diagnostics.settings.help': 'Mit diesen Werten wurde der Knoten gestartet. Eine Änderung auf seinem Host erfordert einen Neustart.',
  'diagnostics.settings.reference': 'Referenz der Einstellungen',
  'diagnostics.source': 'Quelle',
  'diagnostics.source.default': 'Standard',
  'diagnostics.source.environment': 'Umgebung',
  'diagnostics.source.file': 'node.toml',
  'diagnostics.source.flag': 'Option',
  'diagnostics.value': 'Wert',
  'diagnostics.withDefaults': 'Standardwerte anzeigen',
} satisfies Record<keyof typeof en, Text>
