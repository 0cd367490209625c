import type { Text } from '../text'

export const sso = {
  'audit.actions.finishOIDC': 'Sign in with OpenID Connect',
  'audit.actions.startOIDC': 'Start sign-in with OpenID Connect',
  'kinds.many.identity': 'Identity providers',
  'kinds.one.identity': 'Identity provider',
  'sso.account': 'via {name}',
  'sso.local': 'Or use a local account',
  'sso.managed': 'The identity provider {name} assigns the role and checks the password.',
  'sso.open': 'Open the sign-in page again',
  'sso.password': 'Password for {label}',
  'sso.title': 'Single sign-on',
  'sso.user': 'User name for {label}',
  'sso.waiting': 'Complete the sign-in in your browser.',
  'sso.with': 'Sign in with {label}',
  'synonyms.kind.identity': 'single sign-on SSO OpenID Connect OIDC LDAP Active Directory',
} satisfies Record<string, Text>
