import type { Text } from '../text'

export const lists = {
  'builder.problem.sort_field': '“{path}” is the same for all elements. Sort by a field of {list}.',
  'builder.sort': 'Order',
  'builder.sort.add': 'Sort by a field',
  'builder.sort.by': 'Sort by',
  'builder.sort.descending': 'Highest or latest first',
  'builder.sort.more': 'Sort by another field',
  'builder.sort.remove': 'Remove this order',
  'builder.sort.then': 'Then by',
  'parts.setting.sort': 'Order',
} satisfies Record<string, Text>
