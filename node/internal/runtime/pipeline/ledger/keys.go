package ledger

import (
	"maps"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/trace"
)

// maxTracked is the number of keys that always fit into a message's own entry.
const maxTracked = 200

func listKeys(k store.Keys) (all []trace.Key) {
	for _, name := range slices.Sorted(maps.Keys(k)) {
		for _, value := range k[name] {
			all = append(all, trace.Key{Name: name, Value: validText(value)})
		}
	}
	return all
}

// indexKeys makes the records of a commit searchable. The message itself gets only the keys of records that
// share its outcome.
func (l *Ledger) indexKeys(a *attempt, in store.Commit) {
	log := l.cfg.Messages()
	written, skipped, unprocessed := listKeys(in.Keys.Written), listKeys(in.Keys.Skipped), listKeys(in.Keys.Unprocessed)
	track := func(keys []trace.Key) { a.call.Exchange.Track(log.VisibleKeys(a.origin.Channel, keys)...) }
	first, reason := !a.indexed, "the run failed before this record was delivered"
	a.indexed = a.indexed || len(written)+len(skipped)+len(unprocessed)+len(in.Rejected) > 0
	switch e := in.End; {
	case e == nil:
	case !e.Failed:
		if first && len(written) <= maxTracked {
			track(written)
			written = nil
		}
	case a.claim != nil: // the resend has the record's keys
		return
	case first && isOneRecord(in) && !a.Bulk:
		track(unprocessed)
		for _, r := range e.Records {
			track(listKeys(r.Keys))
		}
		unprocessed = nil
	default:
		reason += ": " + l.visibleReason(e.Error)
		for _, r := range e.Records {
			log.AddRecords(a.origin, messagelog.RecordsRejected, l.describe(a, r).String(), listKeys(r.Keys))
		}
	}
	log.AddRecords(a.origin, messagelog.RecordsWritten, "", written)
	log.AddRecords(a.origin, messagelog.RecordsSkipped, "", skipped)
	log.AddRecords(a.origin, messagelog.RecordsUnprocessed, reason, unprocessed)
}

// isOneRecord reports whether the last commit of a failed attempt has the keys of at most one record.
func isOneRecord(in store.Commit) bool {
	n := len(in.End.Records) + len(in.Rejected)
	for _, k := range []store.Keys{in.Keys.Written, in.Keys.Skipped, in.Keys.Unprocessed} {
		most := 0
		for _, values := range k {
			most = max(most, len(values))
		}
		n += most
	}
	return n <= 1
}
