package retention

import (
	"time"

	"signalbox.internal/node/wire/nodeapi"
)

// heardLately is how long an unresponsive node still counts as running.
const heardLately = 24 * time.Hour

// OldestRevision returns the oldest revision that a node is running, or 0 if none is known.
func OldestRevision(nodes []nodeapi.Node, now time.Time) int64 {
	var least int64
	for _, n := range nodes {
		runs := n.State == "up" || now.Sub(n.Heard) < heardLately
		if runs && n.Revision > 0 && (least == 0 || n.Revision < least) {
			least = n.Revision
		}
	}
	return least
}
