import type { consequences as en } from '../en/consequences'
import type { Text } from '../text'

export const consequences = {
  'cause.backlog_orphaned': 'Die wartenden Nachrichten von {name} ({count}) bleiben gespeichert, werden aber erst zugestellt, wenn Sie sie unter Warteschlangen in einen anderen Kanal verschieben.',
  'cause.backlog_stranded': 'Nach dieser Änderung hätten die wartenden Nachrichten von {name} ({count}) keinen Abnehmer. Warten Sie die Zustellung ab, oder löschen Sie zuerst diesen Kanal, um darauf zu verzichten.',
  'cause.backlog_stranded_queue': 'Nach dieser Änderung hätten die wartenden Nachrichten von {name} ({count}) keinen Abnehmer. Warten Sie die Zustellung ab, oder löschen Sie zuerst diesen Kanal, um darauf zu verzichten. Wurde das Ziel umbenannt, setzen Sie dort queue_name auf {queue}.',
  'cause.backlog_stranded_subscription': 'Nach dieser Änderung hätten die wartenden Nachrichten von {name} ({count}) keinen Abnehmer. Warten Sie, bis der Client {topic} gelesen hat, oder leeren Sie sein Abonnement unter Warteschlangen.',
  'cause.key_pair_mismatch': 'Der private Schlüssel gehört nicht zu diesem Zertifikat. Ersetzen Sie beide zusammen.',
  'cause.secret_restored': '{kind} {name} erhält ein Passwort oder einen Schlüssel zurück, der inzwischen ersetzt wurde. War er in falsche Hände geraten, geben Sie den neuen noch einmal ein.',
  'consequences.group': 'Alle diese {n}:',
  'consequences.missing': 'Bestätigen Sie die Folgen oben auf der Seite.',
  'consequences.title': { one: 'Bestätigen Sie diese Folge der Änderung:', other: 'Bestätigen Sie diese {n} Folgen der Änderung:' },
  'consequences.unknown': 'Die Folgen dieser Änderung sind unbekannt, weil der Cluster sie nicht prüfen konnte.',
} satisfies Record<keyof typeof en, Text>
