import type { Text } from '../text'

export const guide = {
  'place.guide': 'New integration',
} satisfies Record<string, Text>
