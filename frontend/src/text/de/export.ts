import type { exporting as en } from '../en/export'
import type { Text } from '../text'

export const exporting = {
  'export.all': 'Alles',
  'export.empty': 'Keine Definitionen',
  'export.fold': 'Einklappen',
  'export.help': 'Definitionen als Dateien: in fester Reihenfolge, ohne Vorgaben, Geheimnisse als Verweise. Der Plan eines Exports zeigt keine Änderung.',
  'export.save': 'Als Datei speichern',
  'export.saved': 'Gespeichert: {where}',
  'export.single': 'Auswählen…',
  'export.size': { one: '{n} Zeile', other: '{n} Zeilen' },
  'export.what': 'Inhalt',
  'place.export': 'Export',
} satisfies Record<keyof typeof en, Text>
