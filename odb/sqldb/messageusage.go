package sqldb

import "signalbox.internal/odb"

// Approximate sizes of a row and its index entries, in addition to any body.
const (
	messageRowBytes = 100
	letterRowBytes  = 700 // includes the summary
)

// messageUsage returns the usage of queues, dead letters and deduplication IDs.
func (t *durableTx) messageUsage() ([]odb.Stored, error) {
	messages, letters, ids := odb.Stored{What: "messages"}, odb.Stored{What: "dead letters"}, odb.Stored{What: "deduplication IDs"}
	states, err := t.queueStates()
	for _, s := range states {
		messages.Kept += s.Messages + s.Delayed
		messages.Bytes += s.Bytes
	}
	if err == nil {
		err = t.one(messageCost, []any{t.now}, &letters.Kept, &letters.Bytes, &ids.Kept, &ids.Spare)
	}
	messages.Bytes += messages.Kept * messageRowBytes
	letters.Bytes += letters.Kept * letterRowBytes
	ids.Bytes = ids.Kept * messageRowBytes
	return []odb.Stored{messages, letters, ids}, err
}
