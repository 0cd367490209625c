import type { alerts as en } from '../en/alerts'
import type { Text } from '../text'

export const alerts = {
  'place.alerts': 'Alarme',
} satisfies Record<keyof typeof en, Text>
