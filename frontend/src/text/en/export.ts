import type { Text } from '../text'

export const exporting = {
  'export.all': 'Everything',
  'export.empty': 'No definitions',
  'export.fold': 'Collapse',
  'export.help': 'Export definitions in a stable order, with defaults omitted and secrets as references. Planning an unmodified export shows no changes.',
  'export.save': 'Save to file',
  'export.saved': 'Saved: {where}',
  'export.single': 'Choose…',
  'export.size': { one: '{n} line', other: '{n} lines' },
  'export.what': 'Include',
  'place.export': 'Export',
} satisfies Record<string, Text>
