package audit

import (
	"strings"
	"time"

	"signalbox.internal/odb"
)

// The detail of a spooled entry is stored as "at TIME[ in ODB epoch ID], written late; DETAIL".
const (
	timeLabel  = "at "
	epochLabel = " in ODB epoch "
	lateLabel  = ", written late; "
)

// late returns the entry as the audit log stores it.
func (l spooledEntry) late() odb.AuditEntry {
	prefix := timeLabel + l.At.Format(time.RFC3339Nano)
	if l.Epoch != "" {
		prefix += epochLabel + l.Epoch
	}
	l.Entry.Detail = prefix + lateLabel + l.Entry.Detail
	return l.Entry
}

// Original returns an entry that was spooled with the time, detail and epoch of its action. Any other
// entry is returned unchanged, without an epoch.
func Original(e odb.AuditEntry) (original odb.AuditEntry, epoch string) {
	prefix, detail, late := strings.Cut(e.Detail, lateLabel)
	when, epoch, _ := strings.Cut(prefix, epochLabel)
	at, err := time.Parse(timeLabel+time.RFC3339Nano, when)
	if !late || err != nil {
		return e, ""
	}
	e.At, e.Detail = at, detail
	return e, epoch
}
