import type { Text } from '../text'

export const drafts = {
  'closing.close': 'Close anyway',
  'closing.help': 'Some of your unsaved input cannot be stored as a draft, such as a sample, a password or a file to import. It is lost if you close the window now.',
  'closing.stay': 'Continue working',
  'closing.title': 'Close Signalbox?',
  'drafts.changed': 'Unsaved changes',
  'drafts.continue': 'Continue',
  'drafts.discard': 'Discard draft',
  'drafts.new': 'Not created yet',
  'drafts.restored': 'Your draft was restored. Drafts do not store samples or secrets, and retain fixed values only until the window is closed. Provide them again where they are needed.',
  'drafts.title': 'Drafts on this computer',
  'drafts.withheld': 'Replace ••• with the value. The draft did not store it.',
} satisfies Record<string, Text>
