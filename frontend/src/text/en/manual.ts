import type { Text } from '../text'

export const manual = {
  'manual.contents': 'Contents',
  'manual.english': 'The manual is available in English only.',
  'manual.missing': 'The manual has no page {name}',
  'manual.open': 'Open the manual for this screen',
  'manual.title': 'Manual',
} satisfies Record<string, Text>
