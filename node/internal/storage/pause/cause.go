package pause

import (
	"strings"
	"time"

	"signalbox.internal/node/api/base"
)

// The stored reasons of a cluster's pause. All releases store only these texts, so they must not change.
const (
	SalvageReason = "its damaged ODB lost records that prevent repeated work"

	restorePrefix = "it was restored from the backup of "
	restoreLayout = "2006-01-02 15:04 UTC"
)

// RestoreReason returns the reason of the pause after restoring a backup that was created at the given time.
func RestoreReason(backup time.Time) string {
	return restorePrefix + backup.UTC().Format(restoreLayout)
}

// CauseOf returns the cause of a stored reason, or nil if it is unknown.
func CauseOf(reason string) *base.Cause {
	if reason == SalvageReason {
		return base.NewCause(base.CauseSalvage)
	}
	text, isRestore := strings.CutPrefix(reason, restorePrefix)
	at, err := time.Parse(restoreLayout, text)
	if !isRestore || err != nil {
		return nil
	}
	return base.NewCause(base.CauseRestore, "at", at.Format(time.RFC3339))
}
