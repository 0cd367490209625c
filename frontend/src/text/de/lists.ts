import type { lists as en } from '../en/lists'
import type { Text } from '../text'

export const lists = {
  'builder.problem.sort_field': '„{path}“ ist für alle Elemente gleich. Sortieren Sie nach einem Feld von {list}.',
  'builder.sort': 'Reihenfolge',
  'builder.sort.add': 'Nach einem Feld sortieren',
  'builder.sort.by': 'Sortieren nach',
  'builder.sort.descending': 'Größte oder neueste zuerst',
  'builder.sort.more': 'Nach einem weiteren Feld sortieren',
  'builder.sort.remove': 'Diese Sortierung entfernen',
  'builder.sort.then': 'Danach nach',
  'parts.setting.sort': 'Reihenfolge',
} satisfies Record<keyof typeof en, Text>
