import type { Text } from '../text'

export const alerts = {
  'place.alerts': 'Alerts',
} satisfies Record<string, Text>
