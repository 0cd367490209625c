import type { Text } from '../text'

export const health = {
} satisfies Record<string, Text>
