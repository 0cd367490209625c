import type { health as en } from '../en/health'
import type { Text } from '../text'

export const health = {
} satisfies Record<keyof typeof en, Text>
