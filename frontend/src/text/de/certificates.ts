import type { certificates as en } from '../en/certificates'
import type { Text } from '../text'

export const certificates = {
  'cause.certificate_file_unreadable': '{file} ist beschädigt oder weder ein Zertifikat noch ein privater Schlüssel. Entfernen Sie die Datei.',
  'cause.certificate_key_encrypted': 'Der Schlüssel in {file} hat eine Passphrase. Exportieren Sie ihn ohne Passphrase oder zusammen mit dem Zertifikat als .pfx-Datei.',
  'cause.certificate_key_mismatch': 'Der private Schlüssel gehört nicht zum Zertifikat, oder die Dateien enthalten mehrere Schlüssel. Verwenden Sie nur den Schlüssel, mit dem das Zertifikat beantragt wurde.',
  'cause.certificate_missing': 'Diese Dateien enthalten noch kein Zertifikat. Fügen Sie die Zertifikatsdatei hinzu.',
  'cause.certificate_password_needed': '{file} ist geschützt. Geben Sie das Passwort ein.',
  'cause.certificate_password_wrong': 'Dieses Passwort öffnet {file} nicht. Geben Sie es erneut ein.',
  'cause.certificate_too_many': 'Die Dateien enthalten zu viele Zertifikate. Laden Sie nur Ihr eigenes und die seiner Aussteller hoch.',
  'certificate.add': 'Dateien hinzufügen',
  'certificate.editText': 'Als Text einfügen oder bearbeiten',
  'certificate.expired': 'Abgelaufen {day}',
  'certificate.formats': 'Zertifikat, Kette und Schlüssel in beliebiger Reihenfolge: .pem, .crt, .der, .p7b, .key oder .pfx',
  'certificate.future': 'Gilt ab {day}',
  'certificate.hosts': 'Hosts',
  'certificate.issuer': 'Aussteller',
  'certificate.noKey': 'Diese Dateien enthalten keinen privaten Schlüssel. Fügen Sie die Schlüsseldatei hinzu, sofern der Schlüssel unten nicht zu diesem Zertifikat gehört. Das wird vor dem Speichern geprüft.',
  'certificate.older': 'Dieser Cluster hat eine ältere Version, die keine hochgeladenen Dateien lesen kann. Entfernen Sie sie und fügen Sie das Zertifikat als Text ein.',
  'certificate.onNodes': 'In einer Datei auf den Knoten',
  'certificate.open': 'Öffnen',
  'certificate.password': 'Passwort der Datei',
  'certificate.showText': 'Als Text anzeigen',
  'certificate.summary': '{hosts}; gültig bis {day}; Aussteller {issuer}; Seriennummer {serial}',
  'certificate.tooLarge': '{file} ist zu groß für ein Zertifikat. Erlaubt sind 512 KiB.',
  'certificate.until': 'Gültig bis',
  'certificate.upload': 'Dateien hochladen',
} satisfies Record<keyof typeof en, Text>
