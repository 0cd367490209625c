import type { local as en } from '../en/local'
import type { Text } from '../text'

export const local = {
  'local.column': 'Läuft auf',
  'local.crashed': 'Der lokale Knoten wurde unerwartet beendet',
  'local.demo': 'Demo starten',
  'local.empty': 'Leeren Cluster starten',
  'local.help': 'Testen Sie Signalbox ohne Server. Der Cluster läuft, solange die App geöffnet ist.',
  'local.here': 'Dieser Rechner',
  'local.open': 'Öffnen',
  'local.pending.reset': 'Der Cluster wird gelöscht…',
  'local.pending.restart': 'Der Knoten wird neu gestartet…',
  'local.pending.start': 'Der Knoten wird gestartet, danach werden Sie angemeldet…',
  'local.pending.stop': 'Laufende Anfragen werden abgeschlossen, danach stoppt der Knoten…',
  'local.reset': 'Zurücksetzen…',
  'local.reset.go': 'Alle Daten löschen',
  'local.reset.help': 'Der Knoten wird gestoppt. Seine Dienste, Definitionen, Nachrichten und Konten in {dir} werden endgültig gelöscht. Danach können Sie einen neuen Cluster starten, leer oder mit der Demo.',
  'local.reset.title': 'Den Cluster auf diesem Computer zurücksetzen?',
  'local.restart': 'Neu starten',
  'local.running': 'Läuft. Kanäle sind unter {url} erreichbar.',
  'local.start': 'Starten',
  'local.stop': 'Stoppen',
  'local.stopped': 'Gestoppt. Die Daten bleiben erhalten.',
  'local.stopped.start': 'In der Clusterliste starten',
  'local.title': 'Cluster auf diesem Computer',
  'local.unavailable': 'Nicht verfügbar, weil das Programm signalbox nicht mit der App installiert ist. Installieren Sie die App erneut.',
} satisfies Record<keyof typeof en, Text>
