package api

import (
	"time"
)

// GoneLog is all or part of a node's message log that was lost before it expired.
type GoneLog struct {
	Node   string    `json:"node"`
	From   time.Time `json:"from,omitzero" jsonschema:"earlier messages are not affected; absent if all are"`
	Until  time.Time `json:"until" jsonschema:"later messages are not affected"`
	Reason string    `json:"reason" jsonschema:"removed or replaced (the node), restored (the cluster, from a backup), deleted or unreadable (a file of the log)"`
}

// The values of [GoneLog.Reason].
const (
	GoneRemoved    = "removed"
	GoneReplaced   = "replaced"
	GoneRestored   = "restored"
	GoneDeleted    = "deleted"
	GoneUnreadable = "unreadable"
)

// Describe returns a phrase such as "messages on node c before TIME (removed)".
func (g GoneLog) Describe(format func(time.Time) string) string {
	period := "before "
	if !g.From.IsZero() {
		period = "from " + format(g.From) + " to "
	}
	return "messages on node " + g.Node + " " + period + format(g.Until) + " (" + g.Reason + ")"
}
