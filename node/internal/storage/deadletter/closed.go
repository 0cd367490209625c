package deadletter

import "strings"

const closedOwnerSuffix = "-closed"

// ClosedOwner is like [RecordOwner] for the records that need no action; see [Record.Closed].
func ClosedOwner(integration string) string { return RecordOwner(integration) + closedOwnerSuffix }

// IsClosedOwner reports whether an ID is a [ClosedOwner].
func IsClosedOwner(id string) bool {
	return IsRecordOwner(id) && strings.HasSuffix(id, closedOwnerSuffix)
}

// HoldsFailures reports whether the dead letters of an owner await a resend or discard.
func HoldsFailures(owner string) bool { return !IsApprovalOwner(owner) && !IsClosedOwner(owner) }

// IsClosed reports whether it is a record that needs no action.
func (l Letter) IsClosed() bool { return IsClosedOwner(l.ChannelID) }
