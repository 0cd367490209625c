import type { sso as en } from '../en/sso'
import type { Text } from '../text'

export const sso = {
  'audit.actions.finishOIDC': 'Mit OpenID Connect anmelden',
  'audit.actions.startOIDC': 'Anmeldung mit OpenID Connect starten',
  'kinds.many.identity': 'Identitätsanbieter',
  'kinds.one.identity': 'Identitätsanbieter',
  'sso.account': 'über {name}',
  'sso.local': 'Oder ein lokales Konto verwenden',
  'sso.managed': 'Der Identitätsanbieter {name} vergibt die Rolle und prüft das Passwort.',
  'sso.open': 'Anmeldeseite erneut öffnen',
  'sso.password': 'Passwort für {label}',
  'sso.title': 'Single Sign-on',
  'sso.user': 'Benutzername für {label}',
  'sso.waiting': 'Schließen Sie die Anmeldung im Browser ab.',
  'sso.with': 'Mit {label} anmelden',
  'synonyms.kind.identity': 'Single Sign-on SSO OpenID Connect OIDC LDAP Active Directory Anmeldung',
} satisfies Record<keyof typeof en, Text>
