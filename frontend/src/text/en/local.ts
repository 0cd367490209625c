import type { Text } from '../text'

export const local = {
  'local.crashed': 'The local node exited unexpectedly',
  'local.demo': 'Start the demo',
  'local.empty': 'Start an empty cluster',
  'local.help': 'Try Signalbox without a server. It runs while the app is open.',
  'local.open': 'Open',
  'local.pending.reset': 'Deleting the cluster…',
  'local.pending.restart': 'Restarting the node…',
  'local.pending.start': 'Starting the node and signing in…',
  'local.pending.stop': 'Waiting for running requests, then stopping…',
  'local.reset': 'Reset…',
  'local.reset.go': 'Delete all data',
  'local.reset.help': 'This stops the node and permanently deletes its services, definitions, messages and accounts in {dir}. You can then start a new cluster, empty or with the demo.',
  'local.reset.title': 'Reset the cluster on this computer?',
  'local.restart': 'Restart',
  'local.running': 'Running. Channels are served at {url}',
  'local.start': 'Start',
  'local.stop': 'Stop',
  'local.stopped': 'Stopped. Its data is retained.',
  'local.title': 'Cluster on this computer',
  'local.unavailable': 'Unavailable, because the signalbox binary is not installed with the app. Reinstall the app to add it.',
} satisfies Record<string, Text>
