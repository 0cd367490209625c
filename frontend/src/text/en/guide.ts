import type { Text } from '../text'

export const guide = {
  'demo.help': 'Sends requests to the demo for {minutes} minutes, with a bug to fix and a short partner outage.',
  'demo.running': 'Running. Stops automatically in {time}.',
  'demo.start': 'Start traffic',
  'demo.stop': 'Stop traffic',
  'demo.traffic': 'Demo traffic',
  'first.help': 'Choose a source, a language and a target, and get a working service that you can edit.',
  'first.role': 'This cluster has no services yet. Creating one requires the developer role and write access.',
  'first.start': 'New integration',
  'first.title': 'Create your first integration',
  'place.guide': 'New integration',
} satisfies Record<string, Text>
