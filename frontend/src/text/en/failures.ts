import type { Text } from '../text'

export const failures = {
} satisfies Record<string, Text>
