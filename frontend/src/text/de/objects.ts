import type { objects as en } from '../en/objects'
import type { Text } from '../text'

export const objects = {
} satisfies Record<keyof typeof en, Text>
