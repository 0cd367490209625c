import type { failures as en } from '../en/failures'
import type { Text } from '../text'

export const failures = {
} satisfies Record<keyof typeof en, Text>
