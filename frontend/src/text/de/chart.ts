import type { chart as en } from '../en/chart'
import type { Text } from '../text'

export const chart = {
} satisfies Record<keyof typeof en, Text>
