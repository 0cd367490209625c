import type { resume as en } from '../en/resume'
import type { Text } from '../text'

export const resume = {
  'resume.access': 'Konten, Passwörter, Zugriffstoken und API-Schlüssel, die nach der Sicherung gelöscht, geändert oder widerrufen wurden, gelten nach einer Wiederherstellung wieder. Widerrufen Sie sie erneut, auch auf einer Testkopie: Sie hat die Schlüssel des Originals.',
  'resume.action': 'Fortsetzen',
  'resume.all': 'Alles fortsetzen',
  'resume.copy': '{name} ist eine Testkopie von {original}. Was Sie hier fortsetzen, nutzt dieselben Systeme wie das Original, sofern Sie die Verbindungen nicht geändert haben. Arbeit kann dann doppelt ausgeführt werden.',
  'resume.copy.item': 'Dies ist eine Testkopie von {name}. Sie kann pausiert bleiben.',
  'resume.delivers': { one: '{n} gespeicherte Nachricht wird zugestellt.', other: '{n} gespeicherte Nachrichten werden zugestellt.' },
  'resume.floating': 'Virtuelle IP-Adresse',
  'resume.help': 'Wiederhergestellte Nachrichten wurden möglicherweise schon zugestellt. Sie warten deshalb, bis Sie sie unter „Aufgaben“ zustellen oder verwerfen. Setzen Sie Verbindungen vor den Kanälen und Jobs fort, die sie benötigen. Inzwischen fällige Jobläufe werden übersprungen. Neue Definitionen bleiben pausiert, bis Sie alles fortsetzen.',
  'resume.item': 'Element',
  'resume.items': 'Elemente',
  'resume.named': '{name} fortsetzen',
  'resume.needs': 'Benötigt pausierte Verbindungen: {names}',
  'resume.ownPause': 'Hat zusätzlich eine eigene Pause',
  'resume.ownPauses': 'Jobs und Sicherungszeitpläne behalten ihre eigenen Pausen. Heben Sie diese auf der jeweiligen Seite auf. Über wiederhergestellte Rückstände entscheiden Sie unter „Aufgaben“.',
  'resume.paused': 'Dieser Cluster ist pausiert.',
  'resume.reason': 'Grund der Pause: {reason}.',
  'resume.resumed': 'fortgesetzt',
  'resume.running': 'Der Cluster ist nicht pausiert',
  'resume.state': 'Zustand',
  'resume.title': 'Prüfen und fortsetzen',
  'resume.waiting': { one: '{n} Element wartet.', other: '{n} Elemente warten.' },
  'resume.warn': 'Der Cluster kontaktiert dann die konfigurierten Systeme und kann dort Nachrichten senden oder Dateien löschen. Stellen Sie sicher, dass der ursprüngliche Cluster sie nicht mehr verwendet. Das lässt sich nicht rückgängig machen.',
} satisfies Record<keyof typeof en, Text>
