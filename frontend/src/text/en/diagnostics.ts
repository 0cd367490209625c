import type { Text } from '../text'

export const diagnostics = {
  'diagnostics.allDefaults': 'All settings have their default values.',
  'diagnostics.bundle': 'Support bundle',
  'diagnostics.bundle.collecting': 'Collecting diagnostics…',
  'diagnostics.bundle.download': 'Download',
  'diagnostics.bundle.help': 'A ZIP file with diagnostics from all responding nodes. It contains no passwords, tokens, keys or message content, but it does name accounts, hosts and definitions. Review it before you share it.',
  'diagnostics.settings': 'Node settings',
  'diagnostics.settings.help': 'The node was started with these values. A change on its host requires a restart.',
  'diagnostics.settings.reference': 'Settings reference',
  'diagnostics.source': 'Source',
  'diagnostics.source.default': 'default',
  'diagnostics.source.environment': 'environment',
  'diagnostics.source.file': 'node.toml',
  'diagnostics.source.flag': 'flag',
  'diagnostics.value': 'Value',
  'diagnostics.withDefaults': 'Show defaults',
} satisfies Record<string, Text>
