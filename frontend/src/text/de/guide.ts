import type { guide as en } from '../en/guide'
import type { Text } from '../text'

export const guide = {
  'place.guide': 'Neue Integration',
} satisfies Record<keyof typeof en, Text>
