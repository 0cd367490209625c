import type { Text } from '../text'

export const consequences = {
  'cause.backlog_orphaned': 'The waiting messages of {name} ({count}) remain stored, but are not delivered until you move them to another channel under Queues.',
  'cause.backlog_stranded': 'This change would leave the waiting messages of {name} ({count}) without a consumer. Wait until they are delivered, or delete that channel first to abandon them.',
  'cause.backlog_stranded_queue': 'This change would leave the waiting messages of {name} ({count}) without a consumer. Wait until they are delivered, or delete that channel first to abandon them. If the target was renamed, set its queue_name to {queue}.',
  'cause.backlog_stranded_subscription': 'This change would leave the waiting messages of {name} ({count}) without a consumer. Wait until the client has read {topic}, or purge its subscription under Queues.',
  'cause.key_pair_mismatch': 'The private key does not belong to this certificate. Replace both together.',
  'cause.secret_restored': '{kind} {name} gets back a password or key that was replaced since. If that had leaked, enter the new one again.',
  'consequences.group': 'All of these {n}:',
  'consequences.missing': 'Confirm the consequences at the top of the page.',
  'consequences.title': { one: 'Confirm this consequence of the change:', other: 'Confirm these {n} consequences of the change:' },
  'consequences.unknown': 'The consequences of this change are unknown, because the cluster could not check it.',
} satisfies Record<string, Text>
