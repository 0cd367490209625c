import type { changes as en } from '../en/changes'
import type { Text } from '../text'

export const changes = {
  'changes.close': 'Alle schließen',
  'changes.create': { one: '{n} neu', other: '{n} neu' },
  'changes.delete': { one: '{n} gelöscht', other: '{n} gelöscht' },
  'changes.diff': 'Unterschied von {name}',
  'changes.fields': { one: '{n} Feld', other: '{n} Felder' },
  'changes.more': { one: '{n} weitere zeigen', other: '{n} weitere zeigen' },
  'changes.nothing': 'Kein Feld wurde geändert.',
  'changes.open': 'Alle öffnen',
  'changes.rename': { one: '{n} umbenannt', other: '{n} umbenannt' },
  'changes.source': 'Quellcode von {name}',
  'changes.source.missing': 'Der Quellcode ist nicht verfügbar, weil der Dienst oder diese Version nicht mehr gespeichert ist.',
  'changes.title': 'Änderungen',
  'changes.update': { one: '{n} geändert', other: '{n} geändert' },
  'diff.after': 'Nachher',
  'diff.before': 'Vorher',
  'diff.default': '{value} (Standard)',
  'diff.none': 'Kein Unterschied.',
  'diff.place': 'Feld',
  'diff.unset': 'nicht gesetzt',
  'rollback.help': 'Das Zurücksetzen erzeugt eine neue Revision, die sich ebenfalls zurücksetzen lässt.',
  'rollback.more': { one: '{names} und {n} weitere', other: '{names} und {n} weitere' },
  'rollback.moved': 'Die Konfiguration hat sich inzwischen geändert. Prüfen Sie den aktualisierten Plan.',
  'rollback.services': { one: '{n} Dienst ändert sich:', other: '{n} Dienste ändern sich:' },
  'rollback.stops': 'Wird auf allen Knoten sofort gestoppt: {names}',
} satisfies Record<keyof typeof en, Text>
