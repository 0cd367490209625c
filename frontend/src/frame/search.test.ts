import { afterEach, describe, expect, it } from 'vitest'
import type { Cluster } from '../api/types'
import { languages, setLanguage } from '../text'
import { keywords } from './keywords'
import { appPlaces, places } from './places'
import { search } from './search'
import { appTargets, clusterTargets, type Item } from './targets'

const kinds = Object.keys(languages.en).filter((key) => key.startsWith('kinds.many.')).map((key) => ({ name: key.slice('kinds.many.'.length), title: '' }))
const clusterOf = (id: string, role = 'admin') => ({ id, name: id, signed_in_as: 'ann', role }) as Cluster
const targetsOf = (cluster: Cluster, current: boolean) => clusterTargets(keywords, { cluster, current, fixed: false, kinds })
const definition = (name: string): Item => ({ title: name, hint: 'Channel · north', to: `#/c/north/d/channel/${name}` })

/** Two clusters, with definitions whose names contain words that users also search screens by. */
const all = (role?: string): Item[] => [
  ...targetsOf(clusterOf('north', role), true), ...appTargets(keywords, false), ...targetsOf(clusterOf('south'), false),
  ...['users.sync', 'modbus.meter', 'backup.target', 'order', 'orders', 'e2e.partner'].map(definition),
]
const found = (typed: string, items = all()) => search(typed, items, 60).map((item) => item.to.replace('#/c/north/', '').replace('#', ''))

/** The screen that must be the first result for each word. */
const expected: Record<string, string[]> = {
  '/compare': ['promote', 'übertragen', 'uebertragen', 'vergleichen', 'diff'],
  '/manual': ['help', 'Hilfe', 'Handbuch'],
  '/preferences': ['settings', 'Einstellungen'],
  '/rollouts': ['rollout', 'rollouts', 'promotion', 'Übertragungen'],
  '/setup': ['install', 'installieren'],
  access: ['2fa', 'change password', 'Passwort ändern'],
  accounts: ['user', 'users', 'add user', 'reset password', 'token', 'Benutzer', 'benutz', 'Kennwort'],
  'alert-rules': ['threshold', 'Grenzwert'],
  alerts: ['alarm', 'mute', 'Störung'],
  apply: ['import', 'hochladen'],
  audit: ['audit', 'who changed'],
  backup: ['backup', 'backups', 'restore', 'Sicherung', 'Sicherungen', 'wiederherstellen'],
  balancer: ['algorithm', 'round robin', 'policy', 'Algorithmus', 'Lastverteilung'],
  'd/calendar': ['holidays', 'Feiertage'],
  'd/certificate': ['certificate', 'tls', 'pfx', 'Zertifikat'],
  'd/channel': ['endpoint', 'rest', 'Kanäle'],
  'd/identity': ['sso', 'ldap'],
  'd/outgoing': ['connection', 'outgoing', 'sftp', 'Verbindung'],
  'd/secret': ['secret', 'Geheimnis'],
  'd/security': ['api key', 'Zugangsdaten'],
  devices: ['modbus', 'opc ua', 'plc', 'device', 'Gerät', 'geraete', 'SPS'],
  drift: ['drift', 'Abweichung'],
  guide: ['wizard', 'csv', 'Assistent'],
  history: ['rollback', 'revert', 'undo', 'changes', 'Änderungen', 'rückgängig'],
  jobs: ['cron', 'schedule', 'Zeitplan'],
  logs: ['log', 'Protokoll'],
  messages: ['failed', 'errors', 'resend', 'Fehler', 'erneut senden'],
  'new/channel': ['new channel', 'add channel', 'Kanal anlegen'],
  nodes: ['drain', 'server', 'Wartung', 'Knoten'],
  'nodes/restart': ['restart', 'Neustart'],
  notifiers: ['email', 'mail', 'slack', 'Benachrichtigung'],
  outcomes: ['unknown', 'settle', 'unbekannt', 'Klärfälle'],
  queues: ['queue', 'topic', 'backlog', 'Warteschlange'],
  rejected: ['rejected', 'correct', 'abgelehnt', 'korrigieren'],
  services: ['deploy', 'code', 'Dienst'],
  'sign-in': ['logout', 'abmelden'],
  statistics: ['metrics', 'latency', 'Statistik'],
  upgrade: ['update', 'aktualisieren'],
  workflows: ['parked', 'workflow', 'Läufe'],
}

afterEach(() => setLanguage('en'))

describe.each(['en', 'de'] as const)('with the app in %s', (language) => {
  it('each word finds its screen first', () => {
    setLanguage(language)
    const items = all()
    const table = Object.entries(expected).flatMap(([to, words]) => words.map((word) => [word, to] as const))
    expect(table.length).toBeGreaterThan(100)
    expect(Object.fromEntries(table.map(([word]) => [word, found(word, items)[0]]))).toEqual(Object.fromEntries(table))
  })
})

it('an exact name precedes its plural, and letters in order still match', () => {
  expect(found('orders').slice(0, 2)).toEqual(['d/channel/orders', 'd/channel/order'])
  expect(found('e2epartner')).toEqual(['d/channel/e2e.partner'])
})

it('the screens of other clusters follow definitions, unless the cluster is named', () => {
  expect(found('modbus')).toEqual(['devices', 'd/channel/modbus.meter', '/c/south/devices'])
  expect(found('south modbus')).toEqual(['/c/south/devices'])
})

it('offers nothing that the role or a node cannot open', () => {
  expect(found('user', all('viewer'))).not.toContain('accounts')
  expect(found('promote', appTargets(keywords, true))).toEqual([])
})

it.each(['(', '\\', '...', 'hasOwnProperty'])('%s is only text', (typed) => {
  expect(found(typed)).toEqual([])
})

it('every screen has keywords', () => {
  const ids = [...places.map((place) => place.id), ...appPlaces.map((place) => `/${place.id}`)]
  expect(ids.filter((id) => !Object.hasOwn(keywords, id))).toEqual([])
})
