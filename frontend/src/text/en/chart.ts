import type { Text } from '../text'

export const chart = {
} satisfies Record<string, Text>
