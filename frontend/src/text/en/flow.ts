import type { Text } from '../text'

export const flow = {
  'place.flow': 'Flow map',
} satisfies Record<string, Text>
