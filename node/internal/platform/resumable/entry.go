package resumable

// The values of [Run.QueueEntry] for a source that has only the message's ID.
const (
	// EntryByID means that a message with the ID of an earlier one is its redelivery.
	EntryByID = "id"
	// EntryByFlag means that it is a redelivery only if [Run.Redelivered] is set, and otherwise a new message.
	EntryByFlag = "flag"
)

// Redelivers reports whether the run is another delivery of the message that had a queue entry. r can be nil.
func (r *Run) Redelivers(entry string) bool {
	return r != nil && r.QueueEntry == entry && (entry != EntryByFlag || r.Redelivered)
}
