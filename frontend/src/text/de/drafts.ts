import type { drafts as en } from '../en/drafts'
import type { Text } from '../text'

export const drafts = {
  'closing.close': 'Trotzdem schließen',
  'closing.help': 'Ein Teil Ihrer ungespeicherten Eingaben lässt sich nicht als Entwurf aufbewahren, etwa Beispieldaten, ein Passwort oder eine Datei für den Import. Er geht verloren, wenn Sie das Fenster jetzt schließen.',
  'closing.stay': 'Weiterarbeiten',
  'closing.title': 'Signalbox schließen?',
  'drafts.changed': 'Ungespeicherte Änderungen',
  'drafts.continue': 'Fortsetzen',
  'drafts.discard': 'Entwurf verwerfen',
  'drafts.new': 'Noch nicht angelegt',
  'drafts.restored': 'Ihr Entwurf wurde wiederhergestellt. Entwürfe enthalten keine Beispieldaten und keine Geheimnisse, und feste Werte nur bis zum Schließen des Fensters; geben Sie diese bei Bedarf erneut an.',
  'drafts.title': 'Entwürfe auf diesem Computer',
  'drafts.withheld': 'Ersetzen Sie ••• durch den Wert. Der Entwurf hat ihn nicht gespeichert.',
} satisfies Record<keyof typeof en, Text>
