import type { Text } from '../text'

export const resume = {
  'resume.access': 'Accounts, passwords and access tokens that were deleted, changed or revoked after the backup are valid again after a restore. Revoke them again, also on a test copy: it has the original\'s keys.',
  'resume.action': 'Resume',
  'resume.all': 'Resume all',
  'resume.delivers': { one: '{n} stored message will be delivered.', other: '{n} stored messages will be delivered.' },
  'resume.floating': 'Floating address',
  'resume.help': 'Stored messages may already have been delivered; purge those that must not be sent again. Resume connections before the channels and jobs that need them. Job runs that are due meanwhile are skipped. New definitions stay paused until you resume all.',
  'resume.item': 'Item',
  'resume.items': 'Items',
  'resume.named': 'Resume {name}',
  'resume.needs': 'Needs paused connections: {names}',
  'resume.ownPause': 'Also has a pause of its own',
  'resume.ownPauses': 'Jobs and backup schedules retain their own pauses. Lift those on their screens.',
  'resume.paused': 'This cluster is paused.',
  'resume.reason': 'The cluster is paused because {reason}.',
  'resume.resumed': 'resumed',
  'resume.running': 'The cluster is not paused',
  'resume.state': 'State',
  'resume.title': 'Review and resume',
  'resume.waiting': { one: '{n} item is waiting.', other: '{n} items are waiting.' },
  'resume.warn': 'The cluster then contacts the configured systems, and may send messages or delete files there. Make sure that the original cluster no longer uses them. This cannot be undone.',
} satisfies Record<string, Text>
