import type { policy as en } from '../en/policy'
import type { Text } from '../text'

export const policy = {
  'policy.channels': 'Ein Kanal kann ein eigenes Verfahren haben.',
  'policy.help.address': 'Anfragen von einer Client-Adresse gehen an denselben Knoten, solange er nicht überlastet ist.',
  'policy.help.cookie': 'Anfragen mit demselben Wert dieses Cookies gehen an denselben Knoten, solange er nicht überlastet ist:',
  'policy.help.header': 'Anfragen mit demselben Wert dieses Headers gehen an denselben Knoten, solange er nicht überlastet ist:',
  'policy.help.least_requests': 'Jede Anfrage geht an den weniger ausgelasteten von zwei zufälligen Knoten.',
  'policy.help.random': 'Jede Anfrage geht gemäß den Gewichten an einen zufälligen Knoten.',
  'policy.help.round_robin': 'Die Knoten wechseln sich gemäß ihren Gewichten ab.',
  'policy.help.sticky': 'Ein Cookie führt jeden Client zu seinem bisherigen Knoten zurück.',
  'policy.local': 'Lokal zuerst: Der Knoten, der eine Anfrage empfängt, bearbeitet sie selbst, solange er freie Kapazität hat. Das ist schneller, und bei wenig Datenverkehr kann ein Knoten alles bearbeiten. Ist er ausgelastet, werden die Anfragen verteilt.',
  'policy.name.address': 'Nach Client-Adresse',
  'policy.name.cookie': 'Nach Cookie',
  'policy.name.header': 'Nach Header',
  'policy.name.least_requests': 'Wenigste Anfragen',
  'policy.name.random': 'Zufällig',
  'policy.name.round_robin': 'Reihum',
  'policy.name.sticky': 'Feste Zuordnung',
  'policy.strict': 'Strikt reihum',
  'policy.title': 'Verfahren: {name}',
  'policy.titleLocal': 'Verfahren: {name}, lokal zuerst',
  'policy.useLocal': 'Lokal zuerst verwenden',
  'policy.useStrict': 'Strikt reihum verteilen',
} satisfies Record<keyof typeof en, Text>
