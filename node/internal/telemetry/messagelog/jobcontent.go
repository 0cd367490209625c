package messagelog

import "signalbox.internal/odb"

// RedactJobContent applies the cluster's message settings to the payload or the output of a job run. It returns
// nil if they hide it, also because it cannot be redacted reliably. complete is false for the end of a value.
func RedactJobContent(snap *odb.Snapshot, value []byte, complete bool) []byte {
	if snap == nil {
		return nil
	}
	settings := odb.MonitoringOf(snap).Messages
	if settings.Content == keepNone || !complete && len(settings.Redact) > 0 {
		return nil
	}
	shown, _ := redacted(value, lowerAll(settings.Redact))
	return shown
}
