import type { flow as en } from '../en/flow'
import type { Text } from '../text'

export const flow = {
  'place.flow': 'Flussdiagramm',
} satisfies Record<keyof typeof en, Text>
