import type { signin as en } from '../en/signin'
import type { Text } from '../text'

export const signin = {
  'signIn.account': 'Konto',
  'signIn.again': 'Passwort bestätigen',
  'signIn.claim': 'Erster Administrator',
  'signIn.claim.go': 'Administrator werden',
  'signIn.claim.help': 'Geben Sie bei einem neuen Cluster den Einmalcode von der Konsole des Knotens ein. Hat er schon einen Administrator, melden Sie sich unter Konto an.',
  'signIn.claimed': 'Dieser Cluster hat schon einen ersten Administrator.',
  'signIn.claimed.help': 'Er wurde bereits eingerichtet, etwa in einem Browser. Melden Sie sich mit dem dort gewählten Konto und Passwort an.',
  'signIn.code': 'Einmalcode',
  'signIn.differs': 'Die Passwörter stimmen nicht überein.',
  'signIn.is': 'Angemeldet als {account} ({role}).',
  'signIn.left': 'Sie sind abgemeldet.',
  'signIn.out': 'Abmelden',
  'signIn.password': 'Passwort',
  'signIn.password.help': 'Mindestens 10 Zeichen.',
  'signIn.title': 'Anmelden',
  'signIn.to': 'Anmelden bei {name}',
  'signIn.token': 'Token',
  'signIn.token.help': 'Ein Bearer-Token dieses Clusters, etwa von signalbox access create.',
} satisfies Record<keyof typeof en, Text>
