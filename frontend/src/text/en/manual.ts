import type { Text } from '../text'

export const manual = {
  'manual.contents': 'Contents',
  'manual.english': 'The manual is available in English only.',
  'manual.missing': 'The manual has no page {name}',
  'manual.open': 'Open the manual for this screen',
  'manual.search': 'Search the manual',
  'manual.search.count': { one: '{n} result', other: '{n} results' },
  'manual.search.failed': 'The search could not load the manual',
  'manual.search.failed.help': 'Check your connection, and reload the page.',
  'manual.search.none': 'No results for “{question}”',
  'manual.search.none.help': 'Check the spelling, or try other words, such as “restore a backup”.',
  'manual.title': 'Manual',
} satisfies Record<string, Text>
