import type { Text } from '../text'

export const objects = {
} satisfies Record<string, Text>
