import type { changes as en } from '../en/changes'
import type { Text } from '../text'

export const changes = {
  'changes.close': 'Alle schließen',
  'changes.create': { one: '{n} neu', other: '{n} neu' },
  'changes.delete': { one: '{n} gelöscht', other: '{n} gelöscht' },
  'changes.diff': 'Unterschied von {name}',
  'changes.fields': { one: '{n} Feld', other: '{n} Felder' },
  'changes.more': { one: '{n} weitere zeigen', other: '{n} weitere zeigen' },
  'changes.nothing': 'Kein Feld ist anders.',
  'changes.open': 'Alle öffnen',
  'changes.rename': { one: '{n} umbenannt', other: '{n} umbenannt' },
  'changes.source': 'Quellcode von {name}',
  'changes.source.missing': 'Der Quellcode ist nicht verfügbar, weil der Dienst oder diese Version nicht mehr gespeichert ist.',
  'changes.title': 'Was sich ändert',
  'changes.update': { one: '{n} geändert', other: '{n} geändert' },
  'diff.after': 'Nachher',
  'diff.before': 'Vorher',
  'diff.default': '{value} (Standard)',
  'diff.none': 'Kein Unterschied.',
  'diff.place': 'Feld',
  'diff.unset': 'nicht gesetzt',
  'rollback.help': 'Es wird eine neue Revision; sie lässt sich genauso zurücknehmen.',
  'rollback.more': { one: '{names} und {n} weitere', other: '{names} und {n} weitere' },
  'rollback.moved': 'Inzwischen hat jemand etwas geändert. Das bewirkt die Rückkehr jetzt; bitte noch einmal ansehen.',
  'rollback.services': { one: '{n} Dienst ändert sich:', other: '{n} Dienste ändern sich:' },
  'rollback.stops': 'Auf jedem Knoten hört sofort auf: {names}',
} satisfies Record<keyof typeof en, Text>
