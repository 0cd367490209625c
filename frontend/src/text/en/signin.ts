import type { Text } from '../text'

export const signin = {
  'signIn.account': 'Account',
  'signIn.again': 'Confirm password',
  'signIn.claim': 'First administrator',
  'signIn.claim.go': 'Create administrator',
  'signIn.claim.help': 'For a new cluster, enter the one-time code shown on the node\'s console. If it already has an administrator, sign in under Account instead.',
  'signIn.claimed': 'This cluster already has an administrator.',
  'signIn.claimed.help': 'It has already been claimed, for example from a browser. Sign in with the account and password chosen then.',
  'signIn.code': 'One-time code',
  'signIn.differs': 'The entries do not match.',
  'signIn.is': 'Signed in as {account} ({role}).',
  'signIn.left': 'You are signed out.',
  'signIn.out': 'Sign out',
  'signIn.password': 'Password',
  'signIn.password.help': 'At least 10 characters.',
  'signIn.title': 'Sign in',
  'signIn.to': 'Sign in to {name}',
  'signIn.token': 'Token',
  'signIn.token.help': 'A bearer token for this cluster, for example from signalbox access create.',
} satisfies Record<string, Text>
