import type { exporting as en } from '../en/export'
import type { Text } from '../text'

export const exporting = {
  'export.all': 'Alles',
  'export.empty': 'Keine Definitionen',
  'export.fold': 'Einklappen',
  'export.help': 'Exportiert Definitionen in fester Reihenfolge, ohne Standardwerte und mit Geheimnissen als Verweisen. Erneutes Anwenden ändert nichts.',
  'export.save': 'Als Datei speichern',
  'export.saved': 'Gespeichert: {where}',
  'export.single': 'Auswählen…',
  'export.size': { one: '{n} Zeile', other: '{n} Zeilen' },
  'export.what': 'Inhalt',
  'place.export': 'Export',
} satisfies Record<keyof typeof en, Text>
